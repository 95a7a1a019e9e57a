package io.dsfm.ratis.core.fault.recovery;

/** Spaces out attempts that cost a snapshot. The first is immediate, and so is one after a quiet period. Not thread-safe. */
public final class Backoff {

    static final long DELAY_NANOS_MIN = 1_000_000_000L;
    static final long DELAY_NANOS_MAX = 600 * DELAY_NANOS_MIN;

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

    public void reset() {
        delayNanos = 0;
    }
}
