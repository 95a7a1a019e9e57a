package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.core.fault.recovery.WaitReason;
import io.dsfm.ratis.node.group.coordination.CatchUpProtocol;
import io.dsfm.ratis.node.group.lifecycle.NodeLifecycle;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.raft.RaftStatus;
import java.time.Duration;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's liveness and readiness checks. {@link #waiting} is the only definition of ready: {@code /readyz}, the status, the
 * metric and the live page all report it. A node is ready if it
 *
 * <ul>
 *   <li>counts for the quorum, or is an observer: it has its data, a healthy instance and a working disk with space;
 *   <li>has caught up, and has heard from a leader recently or leads a quorum ({@link CatchUpProtocol});
 *   <li>can accept connections, also at its API port if it has one;
 *   <li>as the leader, has enough instances for the release policy, releases results while inputs are pending, and
 *       commits its entries.
 * </ul>
 *
 * <p>The second condition tolerates elections, short delays and a follower's snapshot. Pending inputs get the same
 * time. The others fail readiness immediately.
 *
 * <p>Threading: {@link #run} is called periodically; any thread may call the other methods, which do not block.
 */
public final class Readiness implements Runnable {

    /** The node counts as hung after its threads have made no progress for this long. */
    private static final Duration HANG = Duration.ofSeconds(30);
    /** A snapshot that pauses this node for longer may be hung. */
    private static final Duration SNAPSHOT_PAUSE = Duration.ofMinutes(10);
    /** How long a follower may take to catch up after a snapshot. */
    private static final Duration SNAPSHOT_CATCH_UP = Duration.ofSeconds(30);

    private final NodeLifecycle lifecycle;
    private final RaftStatus log;
    private final Execution execution;
    private final Snapshots snapshots;
    private final RecoveryState recovery;
    private final CatchUpProtocol catchUp;
    private final LocalHealth local;
    private final IntSupplier queuedInputs;

    private long releasedBefore = -1;
    /** The leader's released sequence as of the previous run. Later results may still be in flight. */
    private long dueSequence;

    /** When this node last released a result or had none due. An election does not reset it, since stuck nodes may take turns. */
    private volatile long releasingNanos = System.nanoTime();

    private long commitIndexBefore = -1;

    /** When this node last was not a leader whose entries waited in vain for their commit. */
    private volatile long committingNanos = releasingNanos;

    /** When this node last was not paused for a snapshot. */
    private long unpausedNanos = releasingNanos;

    private volatile long behind;

    public record Verdict(boolean isHealthy, String reason) {}

    public Readiness(
            NodeLifecycle lifecycle,
            RaftStatus log,
            Execution execution,
            Snapshots snapshots,
            RecoveryState recovery,
            CatchUpProtocol catchUp,
            LocalHealth local,
            IntSupplier queuedInputs) {
        this.lifecycle = lifecycle;
        this.log = log;
        this.execution = execution;
        this.snapshots = snapshots;
        this.recovery = recovery;
        this.catchUp = catchUp;
        this.local = local;
        this.queuedInputs = queuedInputs;
    }

    @Override
    public synchronized void run() {
        long nowNanos = System.nanoTime();
        behind = Math.max(0, dueSequence - execution.mostAdvanced().progress().sequence());
        dueSequence = recovery.watermark().sequence();
        if (isReleasing()) {
            releasingNanos = nowNanos;
        }
        if (isCommitting()) {
            committingNanos = nowNanos;
        }
        if (!snapshots.isPausing()) {
            unpausedNanos = nowNanos;
        } else if (!log.isLeader() && nowNanos - unpausedNanos < SNAPSHOT_PAUSE.toNanos()) {
            // A paused follower still stores entries and votes.
            catchUp.excuseExecutionUntil(nowNanos + SNAPSHOT_CATCH_UP.toNanos());
        }
        local.probe(nowNanos);
    }

    private boolean isReleasing() {
        long released = execution.release().released().index();
        boolean isUndecided = execution.release().decidedPosition()
                < execution.mostAdvanced().progress().position();
        boolean isDue = queuedInputs.getAsInt() > 0
                || execution.executedAll() == null
                || isUndecided
                || execution.release().waiting() > 0;
        boolean isProgressing = released != releasedBefore || !isDue;
        releasedBefore = released;
        return isProgressing;
    }

    /** Below {@code committed}, results do not show this. Yet without commits, the leader soon appends nothing more. */
    private boolean isCommitting() {
        long commitIndex = log.commitIndex();
        boolean hasAdvanced = commitIndex != commitIndexBefore;
        commitIndexBefore = commitIndex;
        return hasAdvanced || !log.isLeader() || commitIndex >= log.lastEntry().index();
    }

    /** How many of the leader's released results this node had not executed at the last run. */
    public long behind() {
        return behind;
    }

    /** Liveness: whether the node's own threads make progress, regardless of other nodes. */
    public Verdict live() {
        long silentNanos = local.silentNanos();
        return silentNanos < HANG.toNanos()
                ? new Verdict(true, "alive")
                : new Verdict(
                        false,
                        "the node's threads have made no progress for "
                                + Duration.ofNanos(silentNanos).toSeconds() + " s");
    }

    /** Returns why this node is not ready, or null if it is. */
    public @Nullable Wait waiting() {
        Wait problem = stateProblem();
        problem = problem == null ? local.problem() : problem;
        if (problem != null && problem.reason() == WaitReason.NO_INSTANCE && snapshots.lacksGoodCopy()) {
            return new Wait(
                    WaitReason.NO_INSTANCE, "this node's snapshots are damaged, and it waits for another member's");
        }
        if (problem != null) {
            return problem;
        }
        if (!catchUp.isCaughtUp()) {
            return lag(catchUp.leaderId());
        }
        if (!log.isLeader()) {
            return null;
        }
        if (execution.release().checkpoints().isBlocked()) {
            return new Wait(WaitReason.NO_AGREEMENT, "the leader has too few healthy instances for the release policy");
        }
        if (System.nanoTime() - releasingNanos > catchUp.tolerance().toNanos()) {
            Wait step = leaderProblem();
            return new Wait(step.reason(), "inputs are pending but no results are released: " + step.text());
        }
        if (System.nanoTime() - committingNanos > catchUp.tolerance().toNanos()) {
            Wait step = leaderProblem();
            return new Wait(step.reason(), "no entries are committed: " + step.text());
        }
        boolean areQueriesStuck = execution.isHung()
                && execution.executedOfLog() >= execution.feed().lastIndex();
        return areQueriesStuck ? stalledExecution() : null;
    }

    public Verdict ready() {
        return verdict(waiting());
    }

    /** Describes a result of {@link #waiting}. */
    public Verdict verdict(@Nullable Wait wait) {
        if (wait != null) {
            return new Verdict(false, wait.text());
        }
        String leader = catchUp.leaderId();
        String role = role(leader);
        role += local.api == null ? "" : "; API port at " + local.api.address();
        String waiting = local.shardWarning.get();
        role += waiting == null ? "" : "; " + waiting;
        boolean isLagging = leader == null || catchUp.lagNanos() > LocalHealth.PROBE_NANOS;
        return new Verdict(
                true, isLagging ? role + "; transient: " + lag(leader).text() : role);
    }

    private @Nullable Wait stateProblem() {
        return switch (lifecycle.state()) {
            case STARTING -> new Wait(WaitReason.STARTING, "starting");
            case JOINING ->
                new Wait(
                        WaitReason.JOINING,
                        "this node has no data, or damaged data, so its vote does not count; see its log");
            case RESTORING -> new Wait(WaitReason.RESTORING, "restoring its state from a snapshot");
            case RECOVERING ->
                execution.isFit() && !execution.isStalled()
                        ? new Wait(
                                WaitReason.RECOVERING,
                                "recovering entries that this node may have lost, so its vote is restricted")
                        : null; // the instances are the greater problem
            case LEARNER ->
                new Wait(WaitReason.LEARNER, "learner: this node does not count for the quorum until it is promoted");
            case REMOVED -> new Wait(WaitReason.REMOVED, "removed from the group");
            case FAILED -> new Wait(WaitReason.FAILED, "failed; see the node's log");
            case STOPPING, STOPPED -> new Wait(WaitReason.STOPPING, "shutting down");
            default -> null;
        };
    }

    private String role(@Nullable String leader) {
        if (log.isLeader()) {
            return "leader";
        }
        return leader == null ? "follower" : "follower of " + leader;
    }

    private Wait lag(@Nullable String leader) {
        if (leader == null) {
            return new Wait(WaitReason.NO_LEADER, "no leader");
        }
        if (log.isLeader()) {
            return log.isLeaderReady()
                    ? leaderProblem()
                    : new Wait(WaitReason.CATCHING_UP, "the new leader is still applying its log");
        }
        if (execution.isHung()) {
            return stalledExecution();
        }
        long results = behind;
        return new Wait(
                WaitReason.CATCHING_UP,
                results > 0
                        ? results + " results behind the leader"
                        : "not caught up with the log of leader " + leader);
    }

    private Wait stalledExecution() {
        Instance instance = execution.mostAdvanced();
        return new Wait(
                WaitReason.EXECUTION_STALLED,
                "execution is slow or stalled: instance=" + instance + ", lastSequence="
                        + instance.progress().sequence());
    }

    /** Names the step at which a leader's inputs are held up. */
    private Wait leaderProblem() {
        if (!catchUp.hasQuorum()) {
            return new Wait(WaitReason.NO_QUORUM, "the leader has no quorum");
        }
        long committed =
                Math.min(execution.feed().committed().index(), execution.feed().lastIndex());
        if (execution.executedOfLog() < committed) {
            return stalledExecution();
        }
        if (log.lastFlushedEntry().index() < log.lastEntry().index()) {
            return new Wait(
                    WaitReason.LOG_STALLED, "the leader is behind in storing its log: directory=" + local.directory);
        }
        return new Wait(
                WaitReason.RELEASE_STALLED,
                "the leader is waiting for followers to store its log, or for instances to agree");
    }
}
