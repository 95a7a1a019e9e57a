package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.rpc.PeerRpcType;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Holds a node in each phase of catching up. It must still answer the status, health checks, votes and heartbeats. */
@Tag("slow")
@Timeout(900)
final class AnswersDuringCatchUpTest {

    private static final String LEADER = "n1";
    private static final String BEHIND = "n3";
    private static final int INPUTS = 200;
    /** Small entries with one input each, so that a few inputs fill a log segment and many fill Ratis's write queue. */
    private static final Limits ONE_INPUT_PER_ENTRY =
            new Limits(1 << 10, 4 << 10, 4 << 10, 1, 64, 65_536, 65_536, 10_000, 16 << 20);

    @TempDir
    private Path directory;

    private final CompletableFuture<Void> held = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private TestGroup group;

    private enum Gate {
        EXECUTION,
        RESTORE
    }

    @AfterEach
    void closeGroup() {
        released.complete(null);
        group.close();
    }

    @Test
    @Tag("extended")
    void whileItsDiskIsBehindALongBacklog() throws Exception {
        int backlog = PeerRpcType.UNFLUSHED_ENTRIES_MAX + 2_000;
        start(three().with(NodeConfig.Release.COVERED).configure(AnswersDuringCatchUpTest::withStalledDisk));
        NodeParts behind = group.node(BEHIND).parts();
        released.thenRun(behind.execution().flushes()::end);
        long term = group.node(LEADER).parts().log().term();
        eventually(
                "the flush delay is in force",
                () -> behind.log().lastCommittedEntry().term() == term);
        group.isolate(BEHIND);
        submit(backlog, 1);

        group.heal();
        eventually(
                "much of the backlog has arrived",
                () -> behind.execution().feed().lastIndex() > backlog / 3);

        assertAnswersItsPeers();
        assertThat(assertAnswersItsOperator(BEHIND).getCommitIndex()).isLessThan(backlog);
        assertCatchesUpTo(backlog);
    }

    @Test
    void whileItReplaysItsLog() throws Exception {
        start(three());
        submit(INPUTS, 1);
        group.awaitCaughtUp();
        group.stop(BEHIND);
        submit(INPUTS, 1);

        launchHeldAt(BEHIND, Gate.EXECUTION);

        assertAnswersItsPeers();
        assertThat(assertAnswersItsOperator(BEHIND).getExecutedAll()).isFalse();
        assertCatchesUpTo(2 * INPUTS);
    }

    @Test
    void whileItRestoresItsOwnSnapshot() throws Exception {
        start(three());
        submit(INPUTS, 1);
        group.digestsAt(INPUTS);
        snapshot(BEHIND);
        group.stop(BEHIND);
        submit(INPUTS, 1);

        launchHeldAt(BEHIND, Gate.RESTORE);

        assertAnswersItsPeers();
        assertRestoring(assertAnswersItsOperator(BEHIND));
        assertCatchesUpTo(2 * INPUTS);
    }

    @Test
    void whileItRestoresTheLeadersSnapshot() throws Exception {
        holdAtTheLeadersSnapshot();
        submit(INPUTS, 1);

        assertAnswersItsPeers();
        assertRestoring(assertAnswersItsOperator(BEHIND));
        assertCatchesUpTo(2 * INPUTS);
    }

    @Test
    void aShutdownEndsAlthoughTheRestoreThenFails() throws Exception {
        holdAtTheLeadersSnapshot();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        DsfmNode behind = group.forget(BEHIND);
        Thread stopper = new Thread(() -> {
            behind.close();
            stopped.complete(null);
        });
        stopper.setDaemon(true);
        stopper.start();
        eventually(
                "Ratis waits for the restore",
                () -> Thread.getAllStackTraces().values().stream()
                        .flatMap(Stream::of)
                        .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin")));

        released.completeExceptionally(new IOException("injected"));

        await(stopped);
    }

    private void holdAtTheLeadersSnapshot() throws Exception {
        start(three().with(new Snapshots(100_000, 64 << 20, 1, 64 << 10)));
        group.awaitCaughtUp();
        group.stop(BEHIND);
        submit(INPUTS, 1_000);
        group.digestsAt(INPUTS);
        snapshot(LEADER);
        eventually(
                "the log is purged",
                () -> group.node(LEADER).parts().log().division().getRaftLog().getStartIndex() > INPUTS / 2);

        launchHeldAt(BEHIND, Gate.RESTORE);
    }

    @Test
    void whileTheOnlyVoterRestoresItsSnapshot() throws Exception {
        // With this timeout, a node that could campaign would do so long before the status is read.
        start(new TestGroup(directory, "plain")
                .with(Timeouts.DEFAULT.withElection(Duration.ofMillis(10), Duration.ofMillis(20))));
        submit(INPUTS, 1);
        snapshot(LEADER);
        long term = group.status(LEADER).getTerm();
        group.stop(LEADER);

        launchHeldAt(LEADER, Gate.RESTORE);

        Status status = assertAnswersItsOperator(LEADER);
        assertRestoring(status);
        assertThat(status.getTerm()).as("it has not campaigned").isEqualTo(term);
        assertCatchesUpTo(INPUTS);
    }

    private TestGroup three() {
        return new TestGroup(directory, "plain", "plain", "plain");
    }

    private void start(TestGroup prepared) throws Exception {
        group = prepared.withHttp().with(ONE_INPUT_PER_ENTRY);
        group.start().lead(LEADER);
    }

    /** Postpones the fsyncs of one node until its flush delay is ended. */
    private static NodeConfig withStalledDisk(NodeConfig config) {
        Timeouts usual = config.timeouts();
        Timeouts timeouts = new Timeouts(
                usual.electionMin(),
                usual.electionMax(),
                usual.handshake(),
                usual.idle(),
                usual.shutdown(),
                usual.replicationPause(),
                config.node().equals(BEHIND) ? Duration.ofHours(1) : usual.flushPause());
        return new NodeConfig(
                config.group(),
                config.node(),
                config.dataDirectory(),
                config.members(),
                config.application(),
                config.variants(),
                config.release(),
                config.arbiter(),
                timeouts,
                config.limits(),
                config.snapshots(),
                config.sessions());
    }

    private void launchHeldAt(String node, Gate gate) throws Exception {
        StateMachineCatalog gated =
                new StateMachineCatalog(List.of(new ForwardingProvider(LedgerMachine.provider("plain")) {
                    @Override
                    public StateMachine create() {
                        return new ForwardingMachine(super.create()) {
                            @Override
                            public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                                holdIf(gate == Gate.EXECUTION);
                                super.execute(context, input, outputs);
                            }

                            @Override
                            public void restoreSnapshot(InputStream in) throws IOException {
                                holdIf(gate == Gate.RESTORE);
                                super.restoreSnapshot(in);
                            }
                        };
                    }
                }));
        // Fails the test if the start itself waits at the gate.
        released.orTimeout(2 * TestGroup.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        group.launch(node, gated);
        await(held);
    }

    private void holdIf(boolean isGated) {
        if (isGated) {
            held.complete(null);
            released.join();
        }
    }

    /** Sends a heartbeat and a pre-vote request on the leader's link, behind whatever the leader has sent. */
    private void assertAnswersItsPeers() throws Exception {
        NodeParts leader = group.node(LEADER).parts();
        byte[] preVote = leader.log().elections().preVote(BEHIND, leader.log().lastEntry());
        byte[] heartbeat = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RequestVoteRequestProto.parseFrom(preVote).getServerRequest())
                .setLeaderTerm(leader.log().term())
                .build()
                .toByteArray();
        eventually("the link is up", () -> leader.surroundings().network().isConnected(BEHIND));

        assertThat(AppendEntriesReplyProto.parseFrom(ask(PeerMessage.APPEND_ENTRIES, heartbeat))
                        .getResult())
                .isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
        group.partition().refusePreVotesAt(node -> !node.equals(BEHIND));
        assertThat(RequestVoteReplyProto.parseFrom(ask(PeerMessage.REQUEST_VOTE, preVote))
                        .getTerm())
                .isEqualTo(leader.log().term());
    }

    private byte[] ask(PeerMessage message, byte[] request) throws Exception {
        return await(group.node(LEADER).parts().surroundings().network().ask(BEHIND, message, request));
    }

    private Status assertAnswersItsOperator(String node) throws IOException {
        assertThat(get(node, "/livez")).isEqualTo(200);
        assertThat(get(node, "/readyz")).isIn(200, 503); // readiness tolerates a short lag
        assertThat(get(node, "/metrics")).isEqualTo(200);
        return group.status(node);
    }

    private int get(String node, String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) group.http(node).resolve(path).toURL().openConnection();
        try {
            connection.setReadTimeout((int) TestGroup.TIMEOUT.toMillis());
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private static void assertRestoring(Status status) {
        assertThat(status.getInstancesList())
                .extracting(InstanceStatus::getState)
                .containsExactly("restoring");
        assertThat(status.getReady()).isFalse();
    }

    /** Opens the gate. */
    private void assertCatchesUpTo(int sequence) throws Exception {
        released.complete(null);
        submit(1, 1);
        List<Long> digests = group.digestsAt(sequence + 1);
        assertThat(digests).containsOnly(digests.get(0));
    }

    private void submit(int inputs, int sizeBytes) throws Exception {
        try (GroupClient client = group.client()) {
            for (int left = inputs; left > 0; left -= INPUTS) {
                await(CompletableFuture.allOf(Stream.generate(() -> client.submit(input("x".repeat(sizeBytes))))
                        .limit(Math.min(left, INPUTS))
                        .toArray(CompletableFuture<?>[]::new)));
            }
        }
    }

    private void snapshot(String node) throws Exception {
        await(group.node(node).snapshot());
    }

    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(TestGroup.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
