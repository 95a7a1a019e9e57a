package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.node.group.membership.MemberChanges;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.support.disk.FileTree;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A group that gets new members and loses old ones while it runs. */
@Tag("slow")
@Timeout(180)
final class MemberChangesTest {

    @TempDir
    private Path directory;

    @Test
    void aClientThatKnewOnlyThoseThatHaveGoneFindsTheOthers() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start();
                GroupClient client = group.client()) {
            client.submit(input("before")).get(30, TimeUnit.SECONDS);
            group.join("n2", "other");
            group.change(MemberAction.ADD_MEMBER, "n2");
            group.promote("n2");
            group.lead("n2");

            group.change(MemberAction.REMOVE_MEMBER, "n1");
            group.stop("n1");

            assertThat(client.submit(input("after")).get(30, TimeUnit.SECONDS).sequence())
                    .isEqualTo(2);
        }
    }

    @Test
    void whatWouldHurtTheGroupIsRefusedWithWhatToDoInstead() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain").start()) {
            String leader = group.awaitLeader();
            List<String> others = group.othersThan(leader);
            group.awaitCaughtUp();
            group.stop(others.get(0));
            MemberChanges changes = group.node(leader).parts().group().changes();
            TestGroup.eventually("the leader has noticed", () -> changes.isUnavailable(others.get(0)));

            assertThatThrownBy(() -> group.change(MemberAction.REMOVE_MEMBER, others.get(1)))
                    .hasMessageContaining(others.get(0) + " is unreachable")
                    .hasMessageContaining("remove it instead");
            assertThatThrownBy(() -> group.change(MemberAction.REMOVE_MEMBER, leader))
                    .hasMessageContaining("transfer leadership first");
            assertThatThrownBy(() -> group.change(MemberAction.ADD_MEMBER, others.get(0)))
                    .hasMessageContaining("is already a member");
            assertThatThrownBy(() -> group.change(MemberAction.PROMOTE_MEMBER, others.get(1)))
                    .hasMessageContaining("is already a voter");
            assertThatThrownBy(() -> group.change(MemberRequest.newBuilder()
                            .setAction(MemberAction.ADD_MEMBER)
                            .setNode("n4")
                            .setRaftAddress("127.0.0.1:1")
                            .setClientAddress("127.0.0.1:2")
                            .build()))
                    .hasMessageContaining("there is no node n4 at raft-address 127.0.0.1:1")
                    .hasMessageContaining("dsfm node --join");

            group.change(MemberAction.REMOVE_MEMBER, others.get(0));
            assertThat(group.voters(leader)).hasSize(2).doesNotContain(others.get(0));
        }
    }

    /** The node itself looks into its log for members only every now and then. */
    @Test
    void aChangeThatFollowsAnotherAtOnceDoesNotUndoIt() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            for (String node : List.of("n4", "n5")) {
                group.join(node, "plain");
                group.change(MemberAction.ADD_MEMBER, node);
            }
            String leader = group.awaitLeader();
            MemberChanges changes = group.node(leader).parts().group().changes();

            changes.remove("n5").thenCompose(done -> changes.remove("n4")).get(30, TimeUnit.SECONDS);

            assertThat(group.node(leader).parts().log().membership().willHave("n5"))
                    .isFalse();
        }
    }

    /** Ratis gives up all nodes that were added since the leader was elected when one more does not take the log. */
    @Test
    @Tag("extended")
    void aMemberThatWasAddedLatelyGetsTheLogWhileAnotherCannotBeAdded() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain")
                        .start();
                GroupClient client = group.client()) {
            group.join("n4", "plain");
            group.change(MemberAction.ADD_MEMBER, "n4");
            group.promote("n4");
            group.join("n5", "plain");
            TestGroup.eventually(
                    "there is a link to n5",
                    () -> group.node("n5").parts().log().leaderId() == null);
            group.isolate("n5");

            PendingAdd added = new PendingAdd(group, "n5");
            long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(6); // Ratis gives up after 2.4
            long sequence = 0;
            while (System.nanoTime() < untilNanos) {
                sequence = client.submit(input("on")).get(30, TimeUnit.SECONDS).sequence();
                TimeUnit.MILLISECONDS.sleep(20);
            }

            long last = sequence;
            TestGroup.eventually(
                    "n4 has it too",
                    () -> group.status("n4").getInstancesList().stream()
                            .allMatch(instance -> instance.getSequence() >= last));
            assertThat(added.isAdded()).isFalse();
            group.heal("n5");
            added.awaitAdded();
        }
    }

    /** Ratis waits for it as well with each new node. */
    @Test
    void aNewNodeIsAddedThoughAnotherNewOneHasDied() throws Exception {
        try (TestGroup group =
                TestGroup.withTimers(directory, "plain", "plain", "plain").start()) {
            group.join("n4", "plain");
            group.change(MemberAction.ADD_MEMBER, "n4");
            group.stop("n4");
            group.join("n5", "plain");

            group.change(MemberAction.ADD_MEMBER, "n5");
            group.promote("n5");
            group.start("n4");
            group.promote("n4");

            assertThat(group.voters(group.awaitLeader())).hasSize(5);
        }
    }

    /** By its log it is no member yet when it starts again, so that Ratis has it wait until it is told that it is one. */
    @Test
    void aNodeThatIsStartedAgainWhileItIsAddedHasAVoteInTheEnd() throws Exception {
        try (TestGroup group =
                TestGroup.withTimers(directory, "plain", "plain", "plain").start()) {
            submitMuch(group);
            PendingAdd added = beginToAdd(group, "n4");
            group.isolate("n4");
            group.stop("n4");
            group.heal("n4");
            group.joinAgain("n4");
            added.awaitAdded();
            group.promote("n4");

            String leader = group.awaitLeader();
            group.isolate(leader);

            assertThat(group.awaitLeaderOtherThan(leader))
                    .as("three of four have elected it, so n4 votes")
                    .isNotEmpty();
        }
    }

    /** It has the entries, and does not vote: if the leader ended now, the others would be one vote short. */
    @Test
    void aNodeGetsNoVoteBeforeItKnowsThatItIsAMember() throws Exception {
        try (TestGroup group =
                TestGroup.withTimers(directory, "plain", "plain", "plain").start()) {
            submitMuch(group);
            group.partition().isolateWithFirstEntries("n4");
            PendingAdd added = beginToAdd(group, "n4");
            group.partition().leaveUnsure("n4");
            group.stop("n4");
            group.heal("n4");
            group.joinAgain("n4");
            added.awaitAdded();
            EntryId last = group.node(group.awaitLeader()).parts().log().lastEntry();
            TestGroup.eventually(
                    "it has the log",
                    () -> group.node("n4").parts().log().lastEntry().compareTo(last) >= 0);

            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1); // time enough to tell what it has executed
            do {
                assertThatThrownBy(() -> group.change(MemberAction.PROMOTE_MEMBER, "n4"))
                        .hasMessageContaining("it has not reported its progress yet");
            } while (System.nanoTime() < end);

            group.partition().welcome("n4");
            group.promote("n4");
        }
    }

    private static void submitMuch(TestGroup group) throws Exception {
        try (GroupClient client = group.client()) {
            byte[] large = input("x".repeat(50_000));
            for (int i = 0; i < 300; i++) { // a request has 4 MiB
                client.submit(large).get(30, TimeUnit.SECONDS);
            }
        }
    }

    /** Returns when the new node has got a part of the log. */
    private static PendingAdd beginToAdd(TestGroup group, String node) throws Exception {
        group.join(node, "plain");
        return new PendingAdd(group, node).awaitFirstEntries();
    }

    /** The log that it gets names it as one that votes, and comes in several requests, so that Ratis takes it for one. */
    @Test
    void aFormerVoterIsAddedAgainWithAnEmptyDirectory() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain")
                        .start();
                GroupClient client = group.client()) {
            byte[] large = input("x".repeat(50_000));
            for (int i = 0; i < 200; i++) { // a request has 4 MiB
                client.submit(large).get(30, TimeUnit.SECONDS);
            }
            String former = group.othersThan(group.awaitLeader()).get(0);
            group.remove(former);
            group.node(former).awaitTermination();
            group.stop(former);
            FileTree.delete(directory.resolve(former));

            group.joinAgain(former);
            group.change(MemberAction.ADD_MEMBER, former);
            group.promote(former);

            String leader = group.awaitLeader();
            assertThat(group.voters(leader)).hasSize(3).contains(former);
            group.lead(former);
        }
    }

    /** Its log still names it, so it starts an election. */
    @Test
    void aNodeThatWasRemovedWhileItWasDownEndsInOrderWhenItReturns() throws Exception {
        try (TestGroup group =
                TestGroup.withTimers(directory, "plain", "plain", "plain").start()) {
            String removed = group.othersThan(group.awaitLeader()).get(0);
            TestGroup.eventually(
                    "it knows the group",
                    () -> !group.status(removed).getGroupIdentity().isEmpty());
            group.stop(removed);
            group.change(MemberAction.REMOVE_MEMBER, removed);

            group.start(removed).awaitTermination();
        }
    }

    /** It never starts an election, so Ratis does not find out. */
    @Test
    void aNodeWithoutAVoteEndsWhenItIsRemoved() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain").start()) {
            DsfmNode node = group.join("n3", "plain");
            group.change(MemberAction.ADD_MEMBER, "n3");
            TestGroup.eventually(
                    "it knows that it is a member",
                    () -> !node.parts().group().join().isNew());

            group.change(MemberAction.REMOVE_MEMBER, "n3");

            node.awaitTermination();
        }
    }

    /**
     * It would count a majority by its configuration, and release what the others can lose; and it does not read a change of the
     * application's version.
     */
    @Test
    void aGroupWithANodeOfAnEarlierVersionStaysAsItIs() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            String earlier = group.othersThan(group.awaitLeader()).get(0);
            group.partition().makeEarlier(earlier);
            group.join("n4", "plain");

            assertThatThrownBy(() -> group.change(MemberAction.ADD_MEMBER, "n4"))
                    .hasMessageContaining(earlier + " runs an earlier version of dsfm");
            assertThatThrownBy(() -> group.change(MemberAction.REMOVE_MEMBER, earlier))
                    .hasMessageContaining("upgrade it first");
            assertThatThrownBy(() -> VersionedGroup.activate(group, 2))
                    .hasMessageContaining(earlier + " runs an earlier version of dsfm");
        }
    }

    @Test
    void aMemberThatHasLostItsDataIsNoNewNode() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            String member = group.othersThan(group.awaitLeader()).get(0);
            group.awaitCaughtUp();
            group.stop(member);
            FileTree.delete(directory.resolve(member));

            assertThatThrownBy(group.joinAgain(member)::awaitTermination)
                    .hasMessageContaining("restart it without '--join' to recover the data");

            group.stop(member);
            group.start(member);
            group.lead(member);
        }
    }
}
