package io.dsfm.ratis.raft.rpc;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when a follower gets a separate message with a new commit index. The commit index is normally piggybacked on
 * entries. On an idle log it would wait for the next heartbeat, delaying the follower's result stream by up to a few
 * hundred milliseconds.
 *
 * <p>Threading: one thread at a time; the timer, normally the link's event loop, calls {@code onDue}. At most one call is
 * scheduled at a time and none is cancelled, so an entry costs no timer operation.
 */
final class CommitNotifier {

    /** How long to wait for an entry to piggyback on. */
    static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ScheduledExecutorService timer;
    private final LongSupplier nanoClock;
    private final Runnable onDue;
    private volatile boolean isScheduled;
    private long sentIndex = -1;
    /** When an unsent commit index was first seen; valid while {@code isPending}. */
    private long sinceNanos;

    private boolean isPending;

    CommitNotifier(ScheduledExecutorService timer, LongSupplier nanoClock, Runnable onDue) {
        this.timer = timer;
        this.nanoClock = nanoClock;
        this.onDue = onDue;
    }

    /** Returns whether to notify the follower now. If it is too early, schedules {@code onDue}. */
    boolean isDue(long commitIndex) {
        if (commitIndex <= sentIndex) {
            return false;
        }
        long nowNanos = nanoClock.getAsLong();
        if (!isPending) {
            isPending = true;
            sinceNanos = nowNanos;
        }
        long waitNanos = WAIT_NANOS - (nowNanos - sinceNanos);
        if (waitNanos > 0 && !isScheduled) {
            isScheduled = true;
            timer.schedule(this::onTime, waitNanos, TimeUnit.NANOSECONDS);
        }
        return waitNanos <= 0;
    }

    private void onTime() {
        isScheduled = false;
        onDue.run();
    }

    /** A request carrying this commit index is being sent. */
    void onSent(long commitIndex) {
        sentIndex = Math.max(sentIndex, commitIndex);
        isPending = false;
    }

    /** Earlier requests may not have arrived. */
    void onLost() {
        sentIndex = -1;
        isPending = false;
    }
}
