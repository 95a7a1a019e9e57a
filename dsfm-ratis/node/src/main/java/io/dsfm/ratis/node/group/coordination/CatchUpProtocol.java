package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.CatchUpTracker;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.LeaderLease;
import io.dsfm.ratis.raft.RaftStatus;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this node hears from a leader and keeps up with it ({@link CatchUpTracker}). A probe is a recovery poll
 * with a small id, so leaders of every version answer it. A leader answers its own probes while a quorum acknowledges it.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread. Non-blocking.
 */
public final class CatchUpProtocol {

    private static final Duration TOLERANCE_MIN = Duration.ofSeconds(5);
    /** A node that is not caught up probes on every tick for this long, so that a short wait is not rounded up. */
    private static final long EAGER_NANOS = Duration.ofSeconds(10).toNanos();
    /** A node with less lag does not probe, so that one which keeps up does so on every other slow tick. */
    private static final long CURRENT_NANOS = Duration.ofMillis(300).toNanos();

    private final ProgressSender sender;
    private final RaftStatus log;
    private final Execution execution;
    private final LeaderLease lease;
    private final Duration tolerance;

    /** Used only under its own lock. */
    private final CatchUpTracker tracker;

    private final long startNanos = System.nanoTime();
    private volatile long heardNanos = startNanos;
    private volatile long excusedUntilNanos = startNanos;
    private int leaderlessTicks;
    private volatile long leaderlessMillis;

    public CatchUpProtocol(
            ProgressSender sender, RaftStatus log, Execution execution, LeaderLease lease, Duration electionMax) {
        this.sender = sender;
        this.log = log;
        this.execution = execution;
        this.lease = lease;
        // Allows for a split vote. Duration.multipliedBy would initialize BigDecimal, which slows a start on JDK 25.
        Duration failover = Duration.ofNanos(3 * electionMax.toNanos());
        this.tolerance = failover.compareTo(TOLERANCE_MIN) > 0 ? failover : TOLERANCE_MIN;
        this.tracker = new CatchUpTracker(tolerance.toNanos(), startNanos);
    }

    /** Returns how long a node may lag or be without a leader before it stops being ready. */
    public Duration tolerance() {
        return tolerance;
    }

    /** Returns the leader, or null if there is none or it is silent. Ratis never makes a non-voter forget its leader. */
    public @Nullable String leaderId() {
        String leader = log.leaderId();
        boolean isSilent = leaderSilentNanos() > tolerance.toNanos();
        return isSilent && !sender.self().equals(leader) ? null : leader;
    }

    /** Returns the time since the last message from a leader. A leader sends none to itself. */
    public long leaderSilentNanos() {
        return System.nanoTime() - heardNanos;
    }

    /** For a leader, whether a quorum has acknowledged it within half the tolerance, and so before it became unready. */
    public boolean hasQuorum() {
        return lease.ageNanos(System.nanoTime()) <= tolerance.toNanos() / 2;
    }

    public boolean isCaughtUp() {
        synchronized (tracker) {
            return tracker.isCaughtUp(System.nanoTime());
        }
    }

    /** Whether this node has just started, and may still learn what happened while it was down. */
    public boolean isReturning() {
        return !isCaughtUp() && System.nanoTime() - startNanos < tolerance().toNanos();
    }

    public long lagNanos() {
        synchronized (tracker) {
            return tracker.lagNanos(System.nanoTime());
        }
    }

    /** Until this time, a node that is caught up remains so if it stores the log, even without executing it. */
    public void excuseExecutionUntil(long nanos) {
        excusedUntilNanos = nanos;
    }

    /** Called for each message from the leader of {@code term}. */
    public void onHeard(long term) {
        if (term >= log.term()) {
            heardNanos = System.nanoTime();
        }
    }

    public void onLeader(Peer.LeaderReport report) {
        onHeard(report.getHeader().getTerm());
        if (report.getPollId() > 0 && report.getHeader().getTerm() >= log.term()) {
            synchronized (tracker) {
                tracker.onReply(
                        report.getPollId(), PeerCodec.decode(report.getHeader().getLast()));
            }
        }
    }

    /** Returns the length of the current or most recent period without a leader. */
    public long leaderlessMillis() {
        return leaderlessMillis;
    }

    /** Whether there has been no leader for so long that the node should poll its peers. Tick thread only. */
    public boolean isLeaderOverdue() {
        return leaderlessTicks >= Ticker.LEADERLESS_TICKS;
    }

    public void tick(boolean isSlowTick) {
        update(isSlowTick);
        leaderlessTicks = leaderId() == null ? leaderlessTicks + 1 : 0;
        if (leaderlessTicks > 0) {
            leaderlessMillis = leaderlessTicks * Ticker.TICK_MILLIS;
        }
    }

    private void update(boolean isSlowTick) {
        long nowNanos = System.nanoTime();
        boolean isCaughtUp = isCaughtUp();
        if (!isSlowTick && (isCaughtUp || nowNanos - startNanos > EAGER_NANOS)) {
            return;
        }
        boolean isExcused = isCaughtUp && nowNanos - excusedUntilNanos < 0;
        // Read in this order: entries appended meanwhile must not count as executed.
        EntryId stored = log.lastFlushedEntry();
        long lastInputs = execution.feed().lastIndex();
        long executed = execution.executedOfLog();
        boolean hasExecutedAll = isExcused || execution.isFit() && executed >= lastInputs;
        synchronized (tracker) {
            tracker.update(
                    nowNanos, entry -> stored.compareTo(entry) >= 0 && (hasExecutedAll || executed >= entry.index()));
        }
        if (!isCaughtUp || lagNanos() > CURRENT_NANOS) {
            probe(nowNanos);
        }
    }

    private void probe(long nowNanos) {
        String leader = log.leaderId();
        long leaseAgeNanos = sender.isLeader() ? lease.ageNanos(nowNanos) : Long.MAX_VALUE;
        EntryId last = log.lastEntry();
        long id;
        synchronized (tracker) {
            boolean hasQuorum = leaseAgeNanos <= tolerance.toNanos();
            id = tracker.probe(hasQuorum ? nowNanos - Math.max(0, leaseAgeNanos) : nowNanos);
            if (hasQuorum) {
                tracker.onReply(id, last);
            }
        }
        if (leader != null && !leader.equals(sender.self())) {
            sender.sendLogPoll(leader, id, EntryId.NONE);
        }
    }
}
