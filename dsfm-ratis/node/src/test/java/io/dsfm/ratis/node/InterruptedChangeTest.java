package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.raft.Membership;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.support.disk.FileTree;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader is lost during a membership change, while the newest configuration is a joint one. */
@Tag("slow")
@Timeout(180)
final class InterruptedChangeTest {

    private static final String NEW = "new";

    @TempDir
    private Path directory;

    /** The lists are the voters and the learners after the change. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "remove a voter,   n1 n2 n3,    new",
        "remove a learner, n1 n2 n3 n4, ''",
        "move a member,    n1 n2 n3 n4, new"
    })
    void theNextLeaderCompletesOtherChanges(String what, String voters, String learners) throws Exception {
        try (TestGroup group = start(4)) {
            add(group);
            group.lead("n1");
            begin(group, now -> now.describe(members(group, voters), members(group, learners)));

            group.isolate("n1");
            group.partition().clearSurroundings();

            String next = group.awaitLeaderOtherThan("n1");
            assertServes(group, next);
            assertThat(group.voters(next)).containsExactly(voters.split(" ", -1));
            assertThat(log(group, next).membership().willHave(NEW)).isEqualTo(learners.equals(NEW));
            for (String removed : List.of("n4", NEW)) {
                if (!log(group, next).membership().willHave(removed)) {
                    addAgain(group, removed);
                }
            }
        }
    }

    /** Ratis forgets all configurations from a request's first index on, even if it appends nothing. */
    @Test
    void aLateCopyOfEarlierEntriesLeavesTheChangeInPlace() throws Exception {
        try (TestGroup group = start(3);
                GroupClient client = group.client()) {
            add(group);
            client.ready().get(30, TimeUnit.SECONDS);
            group.awaitCaughtUp();
            String leader = group.awaitLeader();
            String follower = group.othersThan(leader).get(0);
            CompletableFuture<Supplier<CompletableFuture<byte[]>>> first = new CompletableFuture<>();
            for (String node : group.othersThan(leader)) {
                group.partition().surroundAppends(node, append -> {
                    var unused = append.get();
                    if (node.equals(follower)) {
                        first.complete(append);
                    }
                    return new CompletableFuture<>();
                });
            }
            var unused = client.submit(input("uncommitted"));
            Supplier<CompletableFuture<byte[]>> again = first.get(30, TimeUnit.SECONDS);
            var change = log(group, leader).membership().change(members(group, "n1 n2 n3"), List.of());
            TestGroup.eventually(
                    "the change has begun",
                    () -> !log(group, follower).membership().willHave(NEW));

            again.get().get(30, TimeUnit.SECONDS);

            assertThat(change).isNotCompleted();
            assertThat(log(group, follower).membership().willHave(NEW)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRestartedGroupCompletesThePromotion(int voters) throws Exception {
        try (TestGroup group = start(voters)) {
            add(group);
            String first = beginPromotion(group);

            group.isolate(first); // so that it cannot transfer leadership
            group.stop(first);
            group.othersThan(first).forEach(group::stop);
            group.partition().clearSurroundings();
            group.heal();
            group.start();

            String next = group.awaitLeader();
            assertServes(group, next);
            assertThat(group.voters(next)).hasSize(voters + 1).contains(NEW);
        }
    }

    /** Ratis would count such a leader twice: as itself, and as a follower that never acknowledges anything. */
    @Test
    void theNewNodeDoesNotCampaignUntilThePromotionIsComplete() throws Exception {
        try (TestGroup group = start(3)) {
            addWithRestart(group);
            String leader = beginPromotion(group);
            TestGroup.eventually("it has noticed", () -> group.voters(NEW).contains(NEW));
            RatisReplica log = log(group, NEW);
            assertThat(log.role()).isNotEqualTo(RaftStatus.Role.LISTENER);
            long term = log.term();

            log.elections().startElection(leader);

            assertThat(log.term()).isEqualTo(term);
        }
    }

    /** The new node rejects every other candidate, and cannot campaign itself. */
    @Test
    void theOtherVotersElectALeaderAlthoughTheNewNodeHasTheLongestLog() throws Exception {
        try (TestGroup group = start(3)) {
            add(group);
            String leader = beginPromotion(group);
            List<String> others = group.othersThan(leader).stream()
                    .filter(node -> !node.equals(NEW))
                    .toList();
            others.forEach(node -> group.partition().withhold(leader, node));
            try (GroupClient client = group.client()) {
                var unused = client.ready(); // its session is an entry
                TestGroup.eventually(
                        "the new node is ahead", () -> others.stream().allMatch(node -> isAhead(group, NEW, node)));
                group.isolate(leader);
            }
            group.partition().clearSurroundings();

            log(group, others.get(0)).elections().startElection(leader); // only saves the election timeout

            String next = group.awaitLeaderOtherThan(leader);
            assertServes(group, next);
            assertThat(group.voters(next)).hasSize(4).contains(NEW);
        }
    }

    private static boolean isAhead(TestGroup group, String node, String other) {
        return log(group, node).lastEntry().compareTo(log(group, other).lastEntry()) > 0;
    }

    private TestGroup start(int voters) throws Exception {
        TestGroup group =
                new TestGroup(directory, Collections.nCopies(voters, "plain").toArray(String[]::new));
        return group.with(Release.COVERED).start();
    }

    private static void add(TestGroup group) throws Exception {
        group.join(NEW, "plain");
        group.change(MemberAction.ADD_MEMBER, NEW);
    }

    /** Fails if the leader still has an appender for the node. */
    private void addAgain(TestGroup group, String removed) throws Exception {
        group.node(removed).awaitTermination();
        group.stop(removed);
        FileTree.delete(directory.resolve(removed));
        group.joinAgain(removed);
        group.change(MemberAction.ADD_MEMBER, removed);
    }

    /** Ratis runs a node as a follower, not as a listener, if it restarts before its log lists it. */
    private static void addWithRestart(TestGroup group) throws Exception {
        try (GroupClient client = group.client()) {
            for (int i = 0; i < 120; i++) { // more than the 4 MiB of one request
                client.submit(input("x".repeat(50_000))).get(30, TimeUnit.SECONDS);
            }
        }
        group.join(NEW, "plain");
        group.partition().isolateWithFirstEntries(NEW);
        PendingAdd added = new PendingAdd(group, NEW).awaitFirstEntries();
        group.stop(NEW);
        group.start(NEW);
        group.heal(NEW);
        added.awaitAdded();
        TestGroup.eventually("it has started", () -> log(group, NEW).isStarted());
    }

    private static String beginPromotion(TestGroup group) {
        return begin(group, members -> members.change(group.config(NEW).members(), List.of()));
    }

    /** Leaves the voters in joint consensus, because the leader gets no acknowledgements. Returns the leader. */
    private static String begin(TestGroup group, Function<Membership, CompletableFuture<Void>> change) {
        group.awaitCaughtUp();
        String leader = group.awaitLeader();
        for (String follower : group.othersThan(leader)) {
            group.partition()
                    .surroundAppends(follower, append -> append.get().thenCompose(reply -> new CompletableFuture<>()));
        }
        CompletableFuture<Void> unused = change.apply(log(group, leader).membership());
        // Only the new voters: a node that is being removed gets the entry last, if at all.
        for (RaftPeer voter : log(group, leader).division().getRaftConf().getCurrentPeers()) {
            RaftServer.Division division = log(group, voter.getId().toString()).division();
            TestGroup.eventually(
                    voter.getId() + " is in joint consensus",
                    () -> !division.getRaftConf().getPreviousPeers().isEmpty());
        }
        return leader;
    }

    private static List<Member> members(TestGroup group, String nodes) {
        return group.config(NEW).members().stream()
                .filter(member -> List.of(nodes.split(" ", -1)).contains(member.node()))
                .toList();
    }

    private static void assertServes(TestGroup group, String leader) throws Exception {
        try (GroupClient client = group.clientOf(leader)) {
            assertThat(client.submit(input("on")).get(30, TimeUnit.SECONDS).sequence())
                    .isEqualTo(1);
        }
    }

    private static RatisReplica log(TestGroup group, String node) {
        return group.node(node).parts().log();
    }
}
