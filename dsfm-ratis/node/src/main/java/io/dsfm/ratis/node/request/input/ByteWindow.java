package io.dsfm.ratis.node.request.input;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the bytes in flight to what the group replicates in about half a second. On a slow link, more would only delay later calls.
 * It grows like TCP's slow start, until the link is saturated.
 *
 * <p>Threading: one thread at a time.
 */
final class ByteWindow {
    static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long a link counts as slow after it has last delayed a full window. */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** An entry can wait for two fsyncs on each of two nodes. That is not queuing on the link, so it is added to the period. */
    private static final int FSYNCS_PER_ENTRY = 4;

    /** The rate that is assumed until a higher one is measured. */
    private static final double BYTES_PER_NANO_MIN = (512 << 10) / 1e9;

    private final LongSupplier syncNanos;

    private double periodNanos = PERIOD_NANOS;
    private double releasedBytes;
    private long releasedNanos;
    private long delayedNanos;
    private boolean wasDelayed;
    private boolean isSlow;
    /** {@code syncNanos} is the time per fsync of the slowest member. */
    ByteWindow(LongSupplier syncNanos) {
        this.syncNanos = syncNanos;
    }

    /** Records the release of an entry. {@code inFlightBytes} includes it. */
    void onReleased(int entryBytes, long inFlightBytes, long latencyNanos, long nowNanos) {
        periodNanos = PERIOD_NANOS + FSYNCS_PER_ENTRY * (double) syncNanos.getAsLong();
        if (latencyNanos > periodNanos && inFlightBytes >= bytes()) {
            onDelayed(latencyNanos, nowNanos);
        }
        // At a steady rate, this converges to the bytes of one period, however the releases are spaced. Idle time does
        // not count.
        long busyNanos = Math.min(latencyNanos, Math.max(0, nowNanos - releasedNanos));
        releasedBytes = (releasedBytes + entryBytes) * periodNanos / (periodNanos + (double) busyNanos);
        releasedNanos = nowNanos;
    }

    /** A pause delays only the entries that were in flight during it. A slow link also delays the next ones. */
    private void onDelayed(long latencyNanos, long nowNanos) {
        long sinceNanos = nowNanos - delayedNanos;
        boolean isFirst = !wasDelayed || sinceNanos >= SLOW_NANOS + latencyNanos;
        if (isFirst || isSlow || latencyNanos <= sinceNanos) {
            isSlow = !isFirst;
            wasDelayed = true;
            delayedNanos = nowNanos;
        }
    }

    long bytes() {
        return (long) Math.max(releasedBytes, BYTES_PER_NANO_MIN * periodNanos);
    }

    boolean isLinkSlow(long nowNanos) {
        return isSlow && nowNanos - delayedNanos < SLOW_NANOS;
    }
}
