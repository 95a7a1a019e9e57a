package io.dsfm.ratis.node.snapshot;

import java.util.concurrent.TimeUnit;

/** Spaces out attempts that cost a snapshot. The first is immediate, and so is one after a quiet period. Not thread-safe. */
public final class RebuildBackoff {

    static final long DELAY_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    static final long DELAY_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    private long delayNanos;
    private long endedNanos;

    public boolean isDue(long nowNanos) {
        return delayNanos == 0 || nowNanos - endedNanos >= delayNanos;
    }

    public void onAttempt(long startNanos, long endNanos) {
        boolean isFirst = delayNanos == 0 || startNanos - endedNanos > delayNanos + DELAY_NANOS_MAX;
        delayNanos = isFirst ? DELAY_NANOS_MIN : Math.min(2 * delayNanos, DELAY_NANOS_MAX);
        endedNanos = endNanos;
    }

    void reset() {
        delayNanos = 0;
    }
}
