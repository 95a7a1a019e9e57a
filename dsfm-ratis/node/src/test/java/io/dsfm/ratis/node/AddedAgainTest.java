package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.raft.ElectionGuard;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a node does that is cut off while it is added, with a part of the log that names it as a voter of long ago, or not at all.
 */
@Tag("slow")
@Timeout(180)
final class AddedAgainTest {

    /** Long enough for several elections, and for other nodes to say that this one is no member. */
    private static final long SILENCE_MILLIS = 3_000;

    @TempDir
    private Path directory;

    /** The next leader knows it only as one that was removed. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("extended")
    void aFormerVoterWaitsUntilTheNextLeaderAddsIt(boolean isRestarted) throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain", "plain")
                .start()) {
            submitMuch(group);
            String former = group.othersThan(group.awaitLeader()).get(0);
            removeAndEmpty(group, former);
            beginToAdd(group, former);
            assertThat(log(group, former).membership().votersNext()).contains(former);
            restart(group, former, isRestarted);

            String first = group.awaitLeader(); // not earlier: the next leader may have repeated the attempt
            group.stop(first);
            group.awaitLeaderOtherThan(former);
            group.heal(former);

            assertGoesOn(group, former);
            group.change(MemberAction.ADD_MEMBER, former);
            group.start(first); // with one of three away there is no fourth vote
            group.promote(former);
            assertHasVote(group, former);
            TestGroup.eventually(
                    "it is no new node any more", () -> !membership(former).contains("let-in="));
        }
    }

    /** In a group at {@code committed}, nodes remember nothing else of elections than their votes. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFormerVoterHasNoVoteForThoseWhoseLogsEndBeforeItLeft(boolean isRestarted) throws Exception {
        try (TestGroup group =
                TestGroup.withTimers(directory, "plain", "plain", "plain").start()) {
            submitMuch(group);
            String former = group.othersThan(group.awaitLeader()).get(0);
            removeAndEmpty(group, former);
            beginToAdd(group, former);
            restart(group, former, isRestarted);

            EntryId end = log(group, former).lastEntry();
            long verdict = group.node(former)
                    .parts()
                    .group()
                    .peers()
                    .guard
                    .judge(group.awaitLeader(), end.index(), end.term(), end.index());

            assertThat(verdict).isNotEqualTo(ElectionGuard.GRANTED);
        }
    }

    /** Alone by its old log, it needs no other vote. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOnlyVoterOfLongAgoDoesNotElectItself(boolean isRestarted) throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain").start()) {
            submitMuch(group);
            group.join("n2", "plain");
            group.change(MemberAction.ADD_MEMBER, "n2");
            group.promote("n2");
            TestGroup.eventually("n2 leads", () -> leadsInstead(group, "n2", "n1"));
            removeAndEmpty(group, "n1");
            PendingAdd added = beginToAdd(group, "n1");
            assertThat(log(group, "n1").membership().votersNext()).containsExactly("n1");
            restart(group, "n1", isRestarted);

            assertGoesOn(group, "n1");

            assertThat(log(group, "n1").isLeader()).isFalse();
            group.heal("n1");
            added.awaitAdded();
            group.promote("n1");
            assertHasVote(group, "n1");
        }
    }

    /** Ratis does not take it for one without a vote then, and cannot be told so before the leader says that it is a member. */
    @Test
    @Tag("extended")
    void aNodeThatWasStartedAgainWhileItWasAddedOutlastsASilentLeader() throws Exception {
        try (TestGroup group =
                TestGroup.withTimers(directory, "plain", "plain", "plain").start()) {
            submitMuch(group);
            group.join("n4", "plain");
            PendingAdd added = beginToAdd(group, "n4");
            restart(group, "n4", true);
            group.heal("n4");
            added.awaitAdded();
            TestGroup.eventually("it knows", () -> log(group, "n4").membership().willHave("n4"));

            group.isolate("n4");
            assertGoesOn(group, "n4");
            group.heal("n4");

            group.promote("n4");
            assertHasVote(group, "n4");
        }
    }

    /** It may be refused while the node does not know yet that it has a vote. */
    private static boolean leadsInstead(TestGroup group, String node, String leader) {
        try {
            group.node(leader).parts().group().leadership().transfer(node).get(30, TimeUnit.SECONDS);
        } catch (Exception e) {
            // it may lead all the same
        }
        return group.node(node).isLeaderReady();
    }

    private static void submitMuch(TestGroup group) throws Exception {
        try (GroupClient client = group.client()) {
            byte[] large = input("x".repeat(50_000));
            for (int i = 0; i < 120; i++) { // a request has 4 MiB
                client.submit(large).get(30, TimeUnit.SECONDS);
            }
        }
    }

    /** Afterwards the node runs again as a new one, with an empty directory. */
    private void removeAndEmpty(TestGroup group, String member) throws Exception {
        group.remove(member);
        group.node(member).awaitTermination();
        group.stop(member);
        FileTree.delete(directory.resolve(member));
        group.joinAgain(member);
    }

    /** Returns when the new node is cut off, with the first entries of the log. */
    private static PendingAdd beginToAdd(TestGroup group, String node) {
        group.partition().isolateWithFirstEntries(node);
        return new PendingAdd(group, node).awaitFirstEntries();
    }

    private static void restart(TestGroup group, String node, boolean isRestarted) throws Exception {
        if (isRestarted) {
            group.stop(node);
            group.start(node);
        }
    }

    private static RatisReplica log(TestGroup group, String node) {
        return group.node(node).parts().log();
    }

    private static void assertGoesOn(TestGroup group, String node) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        DsfmNode running = group.node(node);
        Thread waiting = new Thread(() -> {
            try {
                running.awaitTermination();
                ended.complete(null);
            } catch (InterruptedException | NodeFailedException e) {
                ended.completeExceptionally(e);
            }
        });
        waiting.setDaemon(true);
        waiting.start();
        assertThatThrownBy(() -> ended.get(SILENCE_MILLIS, TimeUnit.MILLISECONDS))
                .as("it has not ended")
                .isInstanceOf(TimeoutException.class);
        waiting.interrupt();
    }

    private static void assertHasVote(TestGroup group, String node) {
        assertThat(group.status(group.awaitLeader()).getMembersList())
                .filteredOn(MemberStatus::getVotes)
                .extracting(MemberStatus::getNode)
                .contains(node);
    }

    private String membership(String node) {
        try {
            return Files.readString(directory.resolve(node).resolve("membership"));
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }
}
