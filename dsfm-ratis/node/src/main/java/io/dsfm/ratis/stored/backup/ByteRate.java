package io.dsfm.ratis.stored.backup;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A bandwidth limit. Idle time earns no credit, because that would allow the bursts that the limit is meant to prevent.
 *
 * @param bytesPerSecond 0 for no limit
 */
public record ByteRate(long bytesPerSecond) {

    public static final ByteRate UNLIMITED = new ByteRate(0);

    private static final long SECOND_NANOS = 1_000_000_000L;

    /** Throttles one transfer. Not thread-safe. */
    final class Pace {
        private final LongSupplier nanoClock;
        private long dueNanos;

        Pace(LongSupplier nanoClock) {
            this.nanoClock = nanoClock;
            this.dueNanos = nanoClock.getAsLong();
        }

        /** Counts bytes and returns how long to wait before the next ones. */
        long nanosAfter(long bytes) {
            if (bytesPerSecond == 0) {
                return 0;
            }
            long now = nanoClock.getAsLong();
            dueNanos = Math.max(0, dueNanos - now) + now + bytes * SECOND_NANOS / bytesPerSecond;
            return dueNanos - now;
        }

        /** Counts bytes and waits until the next ones are allowed. */
        void awaitAfter(long bytes) throws InterruptedException {
            long end = System.nanoTime() + nanosAfter(bytes);
            for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
                LockSupport.parkNanos(this, left);
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
        }
    }
}
