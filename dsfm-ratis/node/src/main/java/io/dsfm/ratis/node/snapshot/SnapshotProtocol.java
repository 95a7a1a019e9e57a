package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.membership.FollowerTracker;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.stream.StateDigests;
import io.dsfm.ratis.node.snapshot.SnapshotTurns.Phase;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.FeatureRequirement;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.stored.snapshot.RestoreRecord;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps snapshots from delaying results. The leader polls the members and grants turns as {@link SnapshotTurns}
 * decides, and fetches its own snapshot. A follower pauses in its turn, or on its own if no leader schedules it. The polls and
 * their replies also spread what the nodes know about failed and successful restores.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread. Nothing blocks.
 */
public final class SnapshotProtocol implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotProtocol.class);

    /** A follower that is not polled for this long has no leader, or one of an older version. */
    private static final long UNSCHEDULED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final String WAITING_FOR_TURN = "waiting for its turn to write a snapshot";

    private final PeerNetwork network;
    private final RaftStatus log;
    private final Execution execution;
    private final Snapshots snapshots;
    private final FollowerTracker followers;
    private final SnapshotServer server;
    private final SnapshotSupply supply;
    private final SnapshotServer releasedStateServer;
    private final Queue<Runnable> updates = new ConcurrentLinkedQueue<>();
    private volatile Map<String, Long> executedIndices = Map.of();
    private volatile boolean hasNews = true;

    /** The schedule of {@link #ledTerm}; null unless this node leads. */
    private @Nullable SnapshotTurns turns;

    private long ledTerm;
    /** When this node was last polled, or last led. */
    private long scheduledNanos = System.nanoTime();
    /** Whether the current or last pause began while this node was a follower. */
    private boolean isFollowersPause;
    /** Whether the current or last pause was granted, and ends if the leader is lost. */
    private boolean isYielding;
    /** The newest snapshot's index when a pause was last cancelled. */
    private long cancelledAfterIndex = Long.MIN_VALUE;

    public SnapshotProtocol(
            PeerNetwork network, RaftStatus log, Execution execution, Snapshots snapshots, FollowerTracker followers) {
        this.network = network;
        this.log = log;
        this.execution = execution;
        this.snapshots = snapshots;
        this.followers = followers;
        this.supply = new SnapshotSupply(execution, snapshots);
        this.server = new SnapshotServer(snapshots::fileOf);
        this.releasedStateServer = new SnapshotServer(snapshots.releasedStates::fileOf);
    }

    /**
     * Advances the schedule, and this node's part in it.
     *
     * @param leaderTerm the term in which this node leads; negative if it does not
     * @param others the other members, including one that is being added
     */
    public void tick(long leaderTerm, Collection<String> others, List<String> voters) {
        for (Runnable update = updates.poll(); update != null; update = updates.poll()) {
            update.run();
        }
        snapshots.variants.onMembers(others);
        snapshots.tick();
        SnapshotTurns schedule;
        List<SnapshotTurns.Poll> polls;
        synchronized (this) {
            long nowNanos = System.nanoTime();
            hasNews = phase() != Phase.IDLE
                    || !snapshots.store.restores().outcomes().failures().isEmpty();
            if (log.isLeader()) {
                scheduledNanos = nowNanos;
                cancelPause(isFollowersPause && !others.isEmpty(), "this node has become the leader");
            } else if (log.leaderId() == null) {
                onLeaderLost();
            }
            if (leaderTerm < 0) {
                turns = null;
                followers.onSnapshots(Set.of(), Set.of());
                follow(nowNanos, others.isEmpty());
                return;
            }
            long committedIndex = execution.feed().committed().index();
            if (turns == null || leaderTerm != ledTerm) {
                turns = new SnapshotTurns(nowNanos, committedIndex);
                ledTerm = leaderTerm;
            }
            schedule = turns;
            schedule.onMembers(others, voters);
            schedule.onDamagedThrough(execution.feed().damagedThrough());
            schedule.expectNews(hasNews || followers.mayHaveSnapshotNews(others));
            long neededIndex = snapshots.waitingIndex();
            polls = schedule.tick(nowNanos, committedIndex, neededIndex);
            followers.onSnapshots(schedule.busy(), schedule.in(Phase.RESTORING));
            executedIndices = schedule.executedIndices();
            lead(schedule, neededIndex);
        }
        polls.forEach(poll -> send(schedule, leaderTerm, poll));
    }

    /** Whether a poll would learn more from this node than its progress, as of the last tick. */
    public boolean hasNews() {
        return hasNews;
    }

    private void follow(long nowNanos, boolean isOnlyMember) {
        snapshots.onSchedule(WAITING_FOR_TURN, isOnlyMember); // the only member is about to lead
        if (snapshots.waitingIndex() != Snapshots.NONE && nowNanos - scheduledNanos >= UNSCHEDULED_NANOS) {
            pause(0, false);
        }
    }

    private void lead(SnapshotTurns schedule, long neededIndex) {
        Set<String> paused = new TreeSet<>(schedule.in(Phase.PAUSED));
        boolean isAlone = schedule.isLeaderAlone();
        snapshots.onSchedule(
                "waiting for the snapshot of " + (paused.isEmpty() ? "a follower" : String.join(", ", paused)),
                isAlone);
        if (neededIndex == Snapshots.NONE) {
            if (snapshots.isIdle()) {
                schedule.onSatisfied();
            }
            return;
        }
        SnapshotTurns.Source source = schedule.source().orElse(null);
        if (source != null) {
            snapshots.fetch(new SnapshotFetch(
                    source,
                    request -> PeerRequests.ask(network, source.node(), request),
                    () -> update(schedule, current -> current.onRejected(source.node()))));
        } else if (isAlone) {
            isFollowersPause = false;
            isYielding = false;
            snapshots.pause(0, snapshots.mightDelayResults());
        }
    }

    /** Leaves a change to the next tick, so that no network thread waits for the schedule. */
    private void update(SnapshotTurns schedule, Consumer<SnapshotTurns> change) {
        updates.add(() -> change.accept(schedule));
    }

    private void send(SnapshotTurns schedule, long term, SnapshotTurns.Poll poll) {
        String node = poll.node();
        var request = Peer.SnapshotPoll.newBuilder()
                .setTerm(term)
                .setGrantIndex(poll.grantIndex())
                .setFacts(facts());
        CompletableFuture<?> unused = PeerRequests.ask(
                        network, node, Peer.Request.newBuilder().setSnapshotPoll(request))
                .thenApply(reply -> reportOf(node, reply))
                .whenComplete((report, failure) -> update(schedule, current -> {
                    if (failure == null) {
                        current.onReport(node, report);
                    } else if (PeerException.isUnsupported(failure)) {
                        current.onReport(node, SnapshotTurns.Report.UNABLE);
                    } else {
                        current.onUnreachable(node);
                    }
                }));
    }

    private SnapshotTurns.Report reportOf(String node, Peer.Reply reply) {
        Peer.SnapshotReport report = reply.getSnapshotReport();
        snapshots.variants.onMember(node, report.getFacts().getVariantsList());
        learn(report.getFacts());
        Phase phase = report.getPhase() == Peer.SnapshotReport.Phase.UNRECOGNIZED
                ? Phase.UNABLE
                : Phase.valueOf(report.getPhase().name());
        var state = new StateDigests.Sample(report.getStateSequence(), report.getStateDigest());
        boolean isDiverged = execution.stream().stateDigests().contradict(state);
        return new SnapshotTurns.Report(
                phase,
                report.getExecutedIndex(),
                PeerCodec.decode(report.getNewest()),
                report.getFailures(),
                isDiverged);
    }

    private Peer.SnapshotFacts facts() {
        RestoreRecord.Outcomes outcomes = snapshots.store.restores().outcomes();
        var facts = Peer.SnapshotFacts.newBuilder()
                .addAllVariants(snapshots.variants.toReport())
                .setSuccess(encode(outcomes.success()));
        outcomes.failures().forEach((variant, attempt) -> facts.putFailures(variant, encode(attempt)));
        return facts.build();
    }

    private void learn(Peer.SnapshotFacts facts) {
        Map<String, RestoreRecord.Attempt> failures = new HashMap<>();
        facts.getFailuresMap().forEach((variant, attempt) -> failures.put(variant, decode(attempt)));
        snapshots.store.restores().learn(new RestoreRecord.Outcomes(decode(facts.getSuccess()), failures));
    }

    private static Peer.RestoreAttempt encode(RestoreRecord.Attempt attempt) {
        return Peer.RestoreAttempt.newBuilder()
                .setIndex(attempt.index())
                .setMillis(attempt.millis())
                .build();
    }

    private static RestoreRecord.Attempt decode(Peer.RestoreAttempt attempt) {
        return new RestoreRecord.Attempt(attempt.getIndex(), attempt.getMillis());
    }

    /** On the leader, returns the last index that a member has reported as executed, or 0. */
    public long executedIndex(String node) {
        return executedIndices.getOrDefault(node, 0L);
    }

    /** Returns why a member gets no snapshot from this node, or null. It would store the snapshot, and then fail to start. */
    public @Nullable String whyNoSnapshot(String node) {
        FeatureLevel declared = network.featureLevel(node).orElse(FeatureLevel.LATEST);
        boolean isUnreadable = !declared.isAtLeast(FeatureRequirement.AUDIENCES.level())
                && execution.mostAdvanced().progress().hasAudiences();
        return isUnreadable ? FeatureRequirement.AUDIENCES.refusal(node, declared) : null;
    }

    public CompletableFuture<Peer.SnapshotChunk> onRead(String from, Peer.SnapshotRead request) {
        String refusal = whyNoSnapshot(from);
        if (refusal != null) {
            return CompletableFuture.completedFuture(
                    Peer.SnapshotChunk.newBuilder().setError(refusal).build());
        }
        return (request.getReleasedState() ? releasedStateServer : server).read(request);
    }

    public CompletableFuture<Peer.EntryId> onSupply(String from, Peer.SnapshotSupply request) {
        updates.add(() -> {
            if (turns != null) {
                turns.onSupplyRequested(from);
                if (mayCopiesBeSpoiled()) {
                    turns.onCopyRefused();
                }
            }
        });
        return supply.onRequest(request.getIndex()).thenApply(PeerCodec::encode);
    }

    /** Whether a restore has failed, and a snapshot that this node writes may fare better than a copy of a follower's. */
    private boolean mayCopiesBeSpoiled() {
        if (snapshots.retention.isHolding()) {
            return !snapshots.variants.areSeveral();
        }
        // Several variants on one node take turns at writing anyway.
        return snapshots.variants.own().size() == 1
                && !snapshots.store.restores().outcomes().failures().isEmpty();
    }

    public Peer.ReleasedStateReport onPoll(Peer.ReleasedStatePoll poll) {
        return snapshots.releasedStates.onPoll(poll);
    }

    public synchronized Peer.SnapshotReport onPoll(Peer.SnapshotPoll poll) {
        snapshots.variants.onLeader(poll.getFacts().getVariantsList());
        learn(poll.getFacts());
        if (poll.getTerm() >= log.term()) {
            scheduledNanos = System.nanoTime();
            if (poll.getGrantIndex() != SnapshotTurns.NONE && !log.isLeader()) {
                pause(poll.getGrantIndex(), true);
            }
        }
        // The phase is read first: a snapshot that has ended must be visible in the fields after it.
        var report = Peer.SnapshotReport.newBuilder()
                .setPhase(Peer.SnapshotReport.Phase.valueOf(phase().name()))
                .setExecutedIndex(execution.executed().index())
                .setNewest(PeerCodec.encode(snapshots.newestUnrefused()))
                .setFailures(snapshots.failures())
                .setFacts(facts());
        StateDigests.Sample state = execution.stream().stateDigests().newest();
        return report.setStateSequence(state.sequence())
                .setStateDigest(state.digest())
                .build();
    }

    private Phase phase() {
        if (snapshots.isRestoring()) {
            return Phase.RESTORING;
        }
        if (!execution.isFit()) {
            return Phase.UNABLE;
        }
        if (snapshots.isPausing()) {
            return Phase.PAUSED;
        }
        if (snapshots.waitingIndex() != Snapshots.NONE) {
            return Phase.WAITING;
        }
        return snapshots.isIdle() ? Phase.IDLE : Phase.WORKING;
    }

    private void pause(long index, boolean isGranted) {
        if (snapshots.pause(index, false)) {
            isFollowersPause = true;
            // Not twice in a row: if leaders change faster than snapshots complete, the log would grow without bound.
            isYielding = isGranted && snapshots.newest().index() != cancelledAfterIndex;
        }
    }

    /**
     * Ends a granted pause. This node may have the longest log, and then no leader can be elected until it has executed
     * that log.
     */
    public synchronized void onLeaderLost() {
        cancelPause(isYielding, "the leader is gone");
    }

    private void cancelPause(boolean isWanted, String reason) {
        if (isWanted && snapshots.cancelPause()) {
            cancelledAfterIndex = snapshots.newest().index();
            LOG.info("cancelling a snapshot because {}, will retry", reason);
        }
    }

    @Override
    public void close() {
        server.close();
        releasedStateServer.close();
    }
}
