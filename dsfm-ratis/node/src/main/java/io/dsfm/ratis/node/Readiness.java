package io.dsfm.ratis.node;

import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.node.coordination.CatchUpProtocol;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.lifecycle.NodeLifecycle;
import io.dsfm.ratis.node.recovery.RecoveryState;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.job.Snapshots;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.tls.NodeTls;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The node's liveness and readiness checks. This is the only definition of ready: {@code /readyz}, the status, the
 * metric and the live page all report it. A node is ready if it
 *
 * <ul>
 *   <li>counts for the quorum, or is an observer: it has its data, a healthy instance and disk space;
 *   <li>has caught up, and has heard from a leader recently or leads a quorum ({@link CatchUpProtocol});
 *   <li>can accept connections, also at its API port if it has one.
 * </ul>
 *
 * <p>The second condition tolerates elections, short delays and a follower's snapshot. The others fail readiness immediately.
 *
 * <p>Threading: {@link #run} is called periodically; any thread may call the other methods, which do not block.
 */
final class Readiness implements Runnable {

    /** The node counts as hung after its threads have made no progress for this long. */
    private static final Duration HANG = Duration.ofSeconds(30);
    /** A snapshot that pauses this node for longer may be hung. */
    private static final Duration SNAPSHOT_PAUSE = Duration.ofMinutes(10);
    /** How long a follower may take to catch up after a snapshot. */
    private static final Duration SNAPSHOT_CATCH_UP = Duration.ofSeconds(30);
    /** How often the release thread and the disk are probed, and the lag from which a ready node mentions it. */
    private static final long PROBE_NANOS = 1_000_000_000;
    /** With less space, the node may be unable to store a vote. */
    private static final long FREE_BYTES_MIN = 64 << 10;

    private final NodeLifecycle lifecycle;
    private final RaftStatus log;
    private final Execution execution;
    private final Snapshots snapshots;
    private final RecoveryState recovery;
    private final CatchUpProtocol catchUp;
    private final @Nullable NodeTls tls;
    private final @Nullable Api api;
    private final NodePorts ports;
    private final File directory;

    private long releasedBefore = -1;
    /** The leader's released sequence as of the previous run. Later results may still be in flight. */
    private long dueSequence;

    private long probedNanos = System.nanoTime();
    private CompletableFuture<?> releaseTurn = CompletableFuture.completedFuture(null);
    /** When this thread and the release thread were last both known to be alive. */
    private volatile long checkedNanos = probedNanos;
    /** When this node last was not a leader with results overdue. */
    private volatile long releasingNanos = probedNanos;

    /** When this node last was not paused for a snapshot. */
    private long unpausedNanos = probedNanos;

    private volatile long behind;
    private volatile boolean isDiskFull;

    /**
     * The result of a check.
     *
     * @param isHealthy whether the check passed
     * @param reason a human-readable explanation
     */
    record Verdict(boolean isHealthy, String reason) {}

    /** Creates the checks, once {@code parts} has its log, execution and peers. */
    Readiness(NodeLifecycle lifecycle, NodeParts parts, Path directory) {
        this.lifecycle = lifecycle;
        this.log = parts.log;
        this.execution = parts.execution;
        this.snapshots = parts.snapshots;
        this.recovery = parts.recovery;
        this.catchUp = parts.peers.catchUp;
        this.tls = parts.surroundings.tls();
        this.api = parts.config.api();
        this.ports = parts.ports;
        this.directory = directory.toFile(); // File reports 0 instead of throwing
    }

    @Override
    public synchronized void run() {
        long nowNanos = System.nanoTime();
        behind = Math.max(0, dueSequence - execution.mostAdvanced().progress().sequence());
        dueSequence = recovery.watermark().sequence();
        if (!log.isLeader() || isReleasing()) {
            releasingNanos = nowNanos;
        }
        if (!snapshots.isPausing()) {
            unpausedNanos = nowNanos;
        } else if (!log.isLeader() && nowNanos - unpausedNanos < SNAPSHOT_PAUSE.toNanos()) {
            // A paused follower still stores entries and votes.
            catchUp.excuseExecutionUntil(nowNanos + SNAPSHOT_CATCH_UP.toNanos());
        }
        if (releaseTurn.isDone()) {
            checkedNanos = nowNanos;
            if (nowNanos - probedNanos >= PROBE_NANOS) {
                probedNanos = nowNanos;
                releaseTurn = execution.release().nextTurn();
                isDiskFull = directory.getUsableSpace() < FREE_BYTES_MIN && directory.getTotalSpace() > 0;
            }
        }
    }

    private boolean isReleasing() {
        long released = execution.release().released().index();
        boolean isDue = execution.release().waiting() > 0
                || execution.mostAdvanced().progress().index()
                        < execution.feed().lastIndex();
        boolean isProgressing = released != releasedBefore || !isDue;
        releasedBefore = released;
        return isProgressing;
    }

    /** How many of the leader's released results this node had not executed at the last run. */
    long behind() {
        return behind;
    }

    /** Liveness: whether the node's own threads make progress, regardless of other nodes. */
    Verdict live() {
        long silentNanos = System.nanoTime() - checkedNanos;
        return silentNanos < HANG.toNanos()
                ? new Verdict(true, "alive")
                : new Verdict(
                        false,
                        "the node's threads have made no progress for "
                                + Duration.ofNanos(silentNanos).toSeconds() + " s");
    }

    /** Readiness: whether the node is doing its job in the group. */
    Verdict ready() {
        String problem = stateProblem();
        problem = problem == null ? localProblem() : problem;
        if (problem != null) {
            return new Verdict(false, problem);
        }
        String leader = catchUp.leaderId();
        if (!catchUp.isCaughtUp()) {
            return new Verdict(false, lag(leader));
        }
        if (log.isLeader()
                && System.nanoTime() - releasingNanos > catchUp.tolerance().toNanos()) {
            return new Verdict(false, "inputs are pending but no results are released: " + leaderProblem());
        }
        String role = log.isLeader() ? "leader" : leader == null ? "follower" : "follower of " + leader;
        role += api == null ? "" : "; API port at " + api.address();
        boolean isLagging = leader == null || catchUp.lagNanos() > PROBE_NANOS;
        return new Verdict(true, isLagging ? role + "; transient: " + lag(leader) : role);
    }

    private @Nullable String stateProblem() {
        return switch (lifecycle.state()) {
            case STARTING -> "starting";
            case JOINING -> "this node has no data, so its vote does not count; see its log";
            case RESTORING -> "restoring its state from a snapshot";
            case RECOVERING ->
                execution.isFit() && !execution.isStalled()
                        ? "recovering entries that this node may have lost, so its vote is restricted"
                        : null; // the instances are the greater problem
            case LEARNER -> "learner: this node does not count for the quorum until it is promoted";
            case REMOVED -> "removed from the group";
            case FAILED -> "failed; see the node's log";
            case STOPPING, STOPPED -> "shutting down";
            default -> null;
        };
    }

    private @Nullable String localProblem() {
        if (!execution.isFit() || execution.isStalled()) {
            return "no healthy instance: "
                    + execution.instances().stream().map(Readiness::describe).collect(Collectors.joining(", "));
        }
        if (execution.release().isHalted()) {
            return "halted: instances disagree and none has a majority";
        }
        if (isDiskFull) {
            return "the disk is full: directory=" + directory;
        }
        if (api != null && !ports.isApiOpen()) {
            return "the API port is starting: address=" + api.address();
        }
        return tls == null ? null : tls.connectionProblem();
    }

    private String lag(@Nullable String leader) {
        if (leader == null) {
            return "no leader";
        }
        if (log.isLeader()) {
            return log.isLeaderReady() ? leaderProblem() : "the new leader is still applying its log";
        }
        long results = behind;
        return results > 0 ? results + " results behind the leader" : "not caught up with the log of leader " + leader;
    }

    /** Names the step at which a leader's inputs are held up. */
    private String leaderProblem() {
        if (!catchUp.hasQuorum()) {
            return "the leader has no quorum";
        }
        long committed =
                Math.min(execution.feed().committed().index(), execution.feed().lastIndex());
        if (execution.executedOfLog() < committed) {
            Instance instance = execution.mostAdvanced();
            return "execution is slow or stalled: instance=" + instance + ", lastSequence="
                    + instance.progress().sequence();
        }
        if (log.lastFlushedEntry().index() < log.lastEntry().index()) {
            return "the leader is behind in storing its log: directory=" + directory;
        }
        return "the leader is waiting for followers to store its log, or for instances to agree";
    }

    private static String describe(Instance instance) {
        String storageFault = instance.faults().storageFault();
        Object fault = storageFault == null ? instance.faults().current() : storageFault;
        String state = instance.isTrusted() ? "stuck" : instance.state().name().toLowerCase(Locale.ROOT);
        return instance.provider().variant() + " is " + state + (fault == null ? "" : " (" + fault + ")");
    }
}
