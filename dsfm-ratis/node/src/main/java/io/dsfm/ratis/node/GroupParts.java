package io.dsfm.ratis.node;

import io.dsfm.ratis.node.group.coordination.CatchUpProtocol;
import io.dsfm.ratis.node.group.coordination.DisputeProtocol;
import io.dsfm.ratis.node.group.election.HandOver;
import io.dsfm.ratis.node.group.election.LeaderReturn;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.group.election.StepAside;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.node.group.lifecycle.NodeLifecycle;
import io.dsfm.ratis.node.group.membership.MemberChanges;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.node.group.state.StateProtocol;
import io.dsfm.ratis.node.monitoring.LearnerProgress;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.request.input.LogClock;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.peer.FeatureRequirement;
import io.dsfm.ratis.peer.Introduction;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.LeaderLease;
import io.dsfm.ratis.raft.PeerWiring;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.support.thread.Fatal;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * This node's part in its group: membership, joining, elections, leadership, and the protocols between the nodes.
 *
 * <p>Threading: one thread creates, starts and closes the components; any thread may use the accessors.
 */
final class GroupParts {

    /** How long shutdown waits for the log to be flushed, after any leadership transfer. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private final StoredState stored;
    private final StorageParts storage;
    private final LeaderLease lease;
    private final PeerNetwork network;
    private final PeerParts peers;
    private final CallWatch calls;
    private final PeerEvents events;
    private final Leadership leadership;
    private final HandOver handOver;
    private final LeaderReturn leaderReturn;
    private final DisputeProtocol disputes;
    private final LearnerProgress learners;

    /**
     * The group's calls to the rest of the node, some of which is created later.
     *
     * @param onRemoved the group has removed this node
     * @param onMembersChanged the members or the group id have changed; must not block
     * @param onJarRequest answers another node's request for a deployed jar
     */
    record Callbacks(
            Runnable onRemoved,
            Runnable onMembersChanged,
            Function<Peer.JarRead, CompletableFuture<DeployRequest>> onJarRequest,
            Fatal fatal) {}

    GroupParts(
            StoredState stored,
            PeerNetwork network,
            StorageParts storage,
            ExecutionParts executing,
            Snapshots snapshots,
            NodeLifecycle lifecycle,
            Callbacks callbacks) {
        this.stored = stored;
        this.network = network;
        this.storage = storage;
        lease = executing.lease();
        Execution execution = executing.execution();
        RatisReplica log = storage.log();
        peers = new PeerParts(stored, network, storage, executing, snapshots, callbacks);

        leadership = new Leadership(
                log,
                stored.members(),
                execution,
                executing.rules(),
                peers.followers,
                peers.catchUp::leaderId,
                lifecycle);
        handOver = new HandOver(leadership, storage.disk(), peers.roomNotices::isFull);
        leaderReturn = new LeaderReturn(
                stored.config(),
                network,
                leadership,
                handOver,
                () -> peers.changes.isInProgress() || peers.changes.areVotersChanging());
        disputes = new DisputeProtocol(leadership, network, peers.catchUp.tolerance());
        calls = new CallWatch(stored, network, log.reader(), leadership, peers, disputes::decide);
        StateProtocol states = new StateProtocol(leadership, network, disputes::decide);
        snapshots.compareWith(states);
        events = new PeerEvents(
                stored, network, log, executing, peers, calls, leaderReturn, disputes, states, lifecycle, callbacks);
        learners = new LearnerProgress(peers.followers, peers.snapshotPolls, storage.transfers(), execution);
    }

    Members members() {
        return stored.members();
    }

    JoinCoordinator join() {
        return stored.join();
    }

    RecoveryState recovery() {
        return stored.recovery();
    }

    MemberChanges changes() {
        return peers.changes;
    }

    CatchUpProtocol catchUp() {
        return peers.catchUp;
    }

    Leadership leadership() {
        return leadership;
    }

    LeaderReturn leaderReturn() {
        return leaderReturn;
    }

    DisputeProtocol disputes() {
        return disputes;
    }

    LearnerProgress learners() {
        return learners;
    }

    CallWatch calls() {
        return calls;
    }

    PeerEvents events() {
        return events;
    }

    /** The individual protocols. Prefer the narrower accessors. */
    PeerParts peers() {
        return peers;
    }

    /** Sets what this node declares in its handshakes. Call it before the network starts. */
    void introduce(IntSupplier specificationVersion, Supplier<FeatureRequirement> requirement) {
        network.introduce(new Introduction(
                stored.config().application(), specificationVersion, join()::identity, peers.rivals, requirement));
    }

    /** Connects Raft's transport to the group's components. {@code releasedIndex} is that of the newest stored result. */
    PeerWiring wiring(LogClock clock, long releasedIndex) {
        return new PeerWiring(
                network,
                peers.guard,
                lease,
                events,
                storage.replicationDelay(),
                peers.appendGate,
                storage.transfers(),
                clock,
                releasedIndex,
                new Semaphore(1));
    }

    void startTicking(Runnable slowTasks) {
        Runnable housekeeping = () -> {
            slowTasks.run();
            handOver.tick();
        };
        peers.ticker.start(tick -> events.onTick(tick, housekeeping));
        storage.disk().start(storage.log().diskCalls(), new StepAside(storage.disk(), leadership));
    }

    void stopTicking() throws InterruptedException {
        peers.ticker.stop();
        storage.disk().stop();
    }

    /** Stops accepting entries, and closes the log once it is flushed. */
    void closeLog() throws IOException, InterruptedException {
        Duration configured = stored.config().timeouts().shutdown();
        Duration timeout = configured.compareTo(FLUSH_TIMEOUT) < 0 ? configured : FLUSH_TIMEOUT;
        peers.appendGate.close(timeout);
        storage.log().close(timeout);
    }

    /** Call it once the log is closed. */
    void close() {
        peers.close();
    }
}
