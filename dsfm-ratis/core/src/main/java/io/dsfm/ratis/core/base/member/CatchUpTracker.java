package io.dsfm.ratis.core.base.member;

import io.dsfm.ratis.core.base.log.EntryId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node has caught up with its group. The node keeps asking the leader for its last entry. Its <i>lag</i>
 * is the age of the newest such probe whose entry it has reached. Age counts from when a probe was sent, so a delayed
 * reply cannot make the node look current, and a leader that falls silent makes the lag grow.
 *
 * <p>A node becomes caught up when its lag is close to zero, or has stayed within the tolerance for twice that long. It
 * remains so until its lag exceeds the tolerance. Elections and bursts therefore do not make the verdict flap.
 *
 * <p>Threading: one thread at a time.
 */
public final class CatchUpTracker {

    /** The lag that counts as none, apart from the time between probes. */
    private static final long CLOSE_NANOS = 500_000_000L;
    /** Probe ids run from 1 to this value, and then repeat. */
    private static final long PROBE_ID_MAX = 1 << 20;

    private static final class Probe {
        private final long id;
        private final long sentNanos;
        private @Nullable EntryId leaderLast;

        private Probe(long id, long sentNanos) {
            this.id = id;
            this.sentNanos = sentNanos;
        }
    }

    private final long toleranceNanos;
    /** The probes after the newest one that was reached, oldest first. None is older than the tolerance. */
    private final Deque<Probe> probes = new ArrayDeque<>();

    private long lastId;
    /** When the newest reached probe was sent. */
    private long reachedNanos;
    /** Since when the lag has been within the tolerance. */
    private long toleratedNanos;

    private boolean isCaughtUp;

    public CatchUpTracker(long toleranceNanos, long nowNanos) {
        this.toleranceNanos = toleranceNanos;
        reachedNanos = nowNanos - toleranceNanos - 1;
        toleratedNanos = nowNanos;
    }

    /** Whether a poll is a probe. The ids of other polls start from a clock in nanoseconds. */
    public static boolean isProbe(long id) {
        return id > 0 && id <= PROBE_ID_MAX;
    }

    /** Records a probe, and returns the id that its reply must echo. */
    public long probe(long sentNanos) {
        lastId = lastId % PROBE_ID_MAX + 1;
        probes.addLast(new Probe(lastId, sentNanos));
        return lastId;
    }

    /** Records the leader's reply. An unknown id is ignored. */
    public void onReply(long id, EntryId leaderLast) {
        for (Probe probe : probes) {
            if (probe.id == id) {
                probe.leaderLast = leaderLast;
            }
        }
    }

    /** Updates the verdict. {@code hasReached} tells whether the node has stored and executed its log up to an entry. */
    public void update(long nowNanos, Predicate<EntryId> hasReached) {
        if (lagNanos(nowNanos) > toleranceNanos) {
            isCaughtUp = false;
            toleratedNanos = nowNanos;
        }
        probes.removeIf(probe -> nowNanos - probe.sentNanos > toleranceNanos);
        Probe newest = null;
        for (Probe probe : probes) {
            if (probe.leaderLast != null && hasReached.test(probe.leaderLast)) {
                newest = probe;
            }
        }
        if (newest == null) {
            return;
        }
        while (probes.contains(newest)) {
            probes.removeFirst();
        }
        reachedNanos = newest.sentNanos;
        boolean isClose = probes.size() <= 1 || lagNanos(nowNanos) <= CLOSE_NANOS;
        isCaughtUp |= isClose || nowNanos - toleratedNanos >= 2 * toleranceNanos;
    }

    /** Returns the verdict, which expires if {@link #update} is no longer called. */
    public boolean isCaughtUp(long nowNanos) {
        return isCaughtUp && lagNanos(nowNanos) <= toleranceNanos;
    }

    public long lagNanos(long nowNanos) {
        return nowNanos - reachedNanos;
    }
}
