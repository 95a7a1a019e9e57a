package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.LeaderPriorities;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.node.group.coordination.Ticker;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.proto.DeployAction;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.proto.StopNotice;
import io.dsfm.ratis.support.memory.HeapUsage;
import io.dsfm.ratis.support.memory.HeapUsage.Pressure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leadership returns to the voter with the highest priority, but only when that is safe and wanted. */
@Tag("slow")
final class LeaderPriorityTest {

    private static final Duration DELAY = Duration.ofMillis(100);
    /** Enough for several offers and decisions, and for a delay that has doubled twice. */
    private static final int QUIET_TICKS = 5 * Ticker.SLOW_TICKS;

    @TempDir
    private Path directory;

    private static NodeConfig withPriorities(NodeConfig config, Map<String, Integer> byNode) {
        return config.with(config.network().withPriorities(new LeaderPriorities(byNode, DELAY)));
    }

    private TestGroup group(Function<String, Map<String, Integer>> inFileOf) {
        return new TestGroup(directory, "plain", "plain", "plain")
                .configure(config -> withPriorities(config, inFileOf.apply(config.node())));
    }

    /** Starts a group in which n1 leads, and the preferred n3 is down. */
    private TestGroup startWithoutPreferred() throws Exception {
        TestGroup group = group(node -> Map.of()).start();
        group.awaitCaughtUp();
        group.lead("n1");
        group.stop("n3");
        return group.configure(config -> withPriorities(config, Map.of("n3", 1)));
    }

    private static void awaitLeader(TestGroup group, String node) {
        eventually(node + " leads", () -> group.node(node).isLeaderReady());
    }

    private static void awaitWarning(TestGroup group, String leader, String reason) {
        eventually(
                leader + " says: " + reason,
                () -> group.node(leader).parts().group().leaderReturn().warnings().stream()
                        .anyMatch(warning -> warning.contains(reason)));
    }

    private static void assertStays(TestGroup group, String leader) {
        NodeParts parts = group.node(leader).parts();
        long term = parts.log().term();
        Ticker ticker = parts.group().peers().ticker;
        int start = ticker.ticks();
        eventually("more ticks", () -> ticker.ticks() - start > QUIET_TICKS);
        assertThat(group.awaitLeader()).isEqualTo(leader);
        assertThat(parts.log().term()).isEqualTo(term);
        assertThat(parts.group().leadership().lifecycle().isTransferring()).isFalse();
    }

    private static void ask(TestGroup group, String node, Function<NodeClient, CompletableFuture<?>> request)
            throws Exception {
        try (NodeClient client =
                NodeClient.connect(group.config(node).self().clientAddress(), "test", TestGroup.TIMEOUT)) {
            request.apply(client).get(TestGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static boolean isOffer(PeerMessage message, byte[] body) {
        return message == PeerMessage.PROGRESS
                && PeerCodec.parse(Peer.Request.parser(), body).hasLeaderOffer();
    }

    @Test
    void theHighestPriorityLeadsAndTheNextSucceedsIt() throws Exception {
        try (TestGroup group = group(node -> Map.of("n2", 1, "n3", 2)).start();
                GroupClient client = group.client()) {
            awaitLeader(group, "n3");
            assertThat(client.submit(input("first")).join().sequence()).isEqualTo(1);
            assertThat(group.status("n3").getMetricsMap()).containsEntry("election.priority", 2.0);
            group.stop("n2"); // so that n1 is the longest-connected follower
            group.start("n2");
            GroupParts leader = group.node("n3").parts().group();
            eventually(
                    "n2 is the successor",
                    () -> leader.peers().followers.designated().orElse("").equals("n2")
                            && leader.leadership().successors(10_000).equals(List.of("n2", "n1")));

            group.stop("n3");
            awaitLeader(group, "n2");
            group.start("n3");

            awaitLeader(group, "n3");
            assertThat(client.submit(input("second")).join().sequence()).isEqualTo(2);
        }
    }

    @Test
    void filesThatEachPreferTheOtherNodesDoNotMoveTheLeader() throws Exception {
        Function<String, Map<String, Integer>> modest = self -> Map.of(
                "n1", self.equals("n1") ? 1 : 9, "n2", self.equals("n2") ? 1 : 9, "n3", self.equals("n3") ? 1 : 9);
        try (TestGroup group = group(modest).start()) {
            group.awaitCaughtUp();
            eventually(
                    "all are ready",
                    () -> List.of("n1", "n2", "n3").stream()
                            .allMatch(node ->
                                    group.node(node).parts().readiness().ready().isHealthy()));

            assertStays(group, group.awaitLeader());
        }
    }

    @Test
    void leadershipReturnsOnlyToANodeThatReachesAllVotersAndStaysUpAndKeepsUp() throws Exception {
        try (TestGroup group = startWithoutPreferred();
                GroupClient client = group.client()) {
            Partition links = group.partition();
            links.failRequests((from, to, message, body) -> from.equals("n3") && to.equals("n2") ? "cut off" : null);
            group.start("n3");
            awaitWarning(group, "n1", "it cannot reach n2");
            assertThat(group.status("n1").getWarningsList())
                    .anyMatch(warning -> warning.startsWith("leadership has not returned to n3"));

            StopNotice notice = StopNotice.newBuilder().setNoticeId(1).build();
            ask(group, "n3", node -> node.announceStop(notice));
            awaitWarning(group, "n1", "about to be stopped");
            // From now on, n2 answers as an older version does.
            links.failRequests((from, to, message, body) ->
                    to.equals("n2") && isOffer(message, body) ? Partition.UNSUPPORTED : null);
            links.withhold("n1", "n3");
            client.submit(input("unseen")).join();
            assertStays(group, "n1");

            ask(
                    group,
                    "n3",
                    node -> node.announceStop(notice.toBuilder().setCancel(true).build()));
            assertStays(group, "n1");

            links.stopWithholding();
            awaitLeader(group, "n3");
        }
    }

    @Test
    void leadershipDoesNotReturnToAFullHeap() throws Exception {
        try (TestGroup group = startWithoutPreferred()) {
            // Until its heap is full, the leader must not hear that n3 is healthy.
            AtomicBoolean isFull = new AtomicBoolean();
            group.partition()
                    .failRequests(
                            (from, to, message, body) -> isOffer(message, body) && !isFull.get() ? "cut off" : null);
            group.start("n3");
            group.node("n3").watchHeap(() -> new HeapUsage(Pressure.FULL, 86, 512));
            Ticker ticker = group.node("n3").parts().group().peers().ticker;
            int start = ticker.ticks();
            eventually("n3 has noticed", () -> ticker.ticks() - start > 2 * Ticker.SLOW_TICKS);
            isFull.set(true);
            awaitWarning(group, "n1", "low on disk space or heap");
            assertStays(group, "n1");

            group.node("n3").watchHeap(() -> new HeapUsage(Pressure.HIGH, 76, 512));

            awaitLeader(group, "n3");
        }
    }

    @Test
    void aFailedTransferIsRepeatedWithBackoff() throws Exception {
        try (TestGroup group = startWithoutPreferred()) {
            Partition links = group.partition();
            links.failRequests(
                    (from, to, message, body) -> message == PeerMessage.START_LEADER_ELECTION ? "lost" : null);
            group.start("n3");
            awaitWarning(group, "n1", "the last transfer to it");

            links.failRequests((from, to, message, body) -> null);
            awaitLeader(group, "n3");
        }
    }

    @Test
    void anOperatorsTransferAndADeployOutrankThePriorities() throws Exception {
        try (TestGroup group = group(node -> Map.of("n3", 1)).start()) {
            awaitLeader(group, "n3");
            group.awaitCaughtUp();
            eventually("n3 has transferred", () -> {
                try {
                    ask(group, "n3", node -> node.transfer("n1"));
                } catch (Exception e) {
                    // n1 may be behind for a moment
                }
                return group.node("n1").isLeaderReady();
            });
            awaitWarning(group, "n1", "a manual transfer or a deploy");
            assertStays(group, "n1");

            DeployRequest.Builder stage = DeployRequest.newBuilder().setAction(DeployAction.DEPLOY_STAGE);
            ask(group, "n2", node -> node.deploy(stage.build()).exceptionally(noJar -> null));
            group.lead("n2"); // unlike an operator's request, this holds nothing
            awaitWarning(group, "n2", "a manual transfer or a deploy");
            assertStays(group, "n2");
        }
    }

    @Test
    void aNewMemberSendsNothingUntilItVotesAndThenLeads() throws Exception {
        try (TestGroup group =
                new TestGroup(directory, "plain").configure(config -> withPriorities(config, Map.of("n2", 1)))) {
            List<String> senders = new CopyOnWriteArrayList<>();
            group.partition().failRequests((from, to, message, body) -> {
                if (isOffer(message, body)) {
                    senders.add(from);
                }
                return null;
            });
            group.start().awaitCaughtUp();
            group.join("n2", "plain");
            // Until it is added, n2 has only its own file, which lists it as a voter.
            Ticker ticker = group.node("n2").parts().group().peers().ticker;
            eventually("n2 has ticked", () -> ticker.ticks() > 2 * Ticker.SLOW_TICKS);
            group.change(MemberAction.ADD_MEMBER, "n2");
            assertStays(group, "n1");
            assertThat(senders).isEmpty();

            group.promote("n2");

            awaitLeader(group, "n2");
            assertThat(senders).containsOnly("n2");
        }
    }

    @Test
    void aNewMemberIsNoVoterBetweenItsAdditionAndItsNextTick() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain")) {
            AtomicBoolean isHeld = new AtomicBoolean(true);
            group.partition()
                    .failRequests((from, to, message, body) ->
                            isHeld.get() && message == PeerMessage.APPEND_ENTRIES ? "held" : null);
            group.start().awaitCaughtUp();
            group.join("n2", "plain");
            GroupParts added = group.node("n2").parts().group();
            FutureTask<Void> addition = new FutureTask<>(() -> {
                group.change(MemberAction.ADD_MEMBER, "n2");
                return null;
            });
            new Thread(addition).start();
            eventually("n2 is admitted", added.join()::isParticipating);
            Ticker ticker = added.peers().ticker;
            int admitted = ticker.ticks();
            eventually("n2 accepts entries", () -> ticker.ticks() > admitted + 1);

            ticker.stop();
            isHeld.set(false);
            addition.get();
            eventually("n2 has seen its addition commit", added.join()::isAdded);

            assertThat(added.peers().membership.isVoter()).isFalse();
        }
    }
}
