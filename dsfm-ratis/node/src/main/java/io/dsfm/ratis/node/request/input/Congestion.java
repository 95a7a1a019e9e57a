package io.dsfm.ratis.node.request.input;

import java.util.concurrent.TimeUnit;

/**
 * Detects that entries are queuing for a disk, a link or a CPU: their average latency is more than twice the recent
 * minimum. Distance alone does not count, because it raises the minimum too.
 *
 * <p>Threading: one thread at a time.
 */
final class Congestion {

    /** The minimum covers the current and the previous period, so that it follows a lasting change. */
    static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A new sample makes up one part in this many of the average. */
    private static final int SMOOTHING = 8;

    private long averageNanos;
    private long minNanos = Long.MAX_VALUE;
    private long previousMinNanos = Long.MAX_VALUE;
    private long periodStartNanos;

    /** Records the time from an entry's append to its release. */
    void onLatency(long latencyNanos, long nowNanos) {
        long ageNanos = nowNanos - periodStartNanos;
        if (minNanos == Long.MAX_VALUE || ageNanos >= PERIOD_NANOS) {
            periodStartNanos = nowNanos;
            previousMinNanos = ageNanos < 2 * PERIOD_NANOS ? minNanos : Long.MAX_VALUE;
            minNanos = latencyNanos;
        }
        minNanos = Math.min(minNanos, latencyNanos);
        averageNanos += (latencyNanos - averageNanos) / SMOOTHING;
    }

    /** The latency without a queue, or 0 if it is unknown. */
    long baseNanos() {
        return minNanos == Long.MAX_VALUE ? 0 : Math.min(minNanos, previousMinNanos);
    }

    boolean isCongested() {
        return averageNanos / 2 > Math.min(minNanos, previousMinNanos);
    }
}
