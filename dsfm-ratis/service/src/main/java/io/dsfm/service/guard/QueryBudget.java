package io.dsfm.service.guard;

import java.util.function.LongSupplier;

/**
 * Decides when a query has kept inputs waiting for long enough. The longest interval between two looks at the clock
 * does not count, so one pause of the JVM or of its thread does not put a short query behind the long ones.
 *
 * <p>Threading: the query's thread calls {@link #trySpendOperation}, and the watching thread {@link #trySpendTick}.
 */
final class QueryBudget {

    /** Lookups, and rows of scans. A page of a thousand rows fits. */
    private static final int OPERATIONS_MAX = 2_048;

    private static final int OPERATIONS_PER_CLOCK_READ = 16;
    private static final long NANOS_MAX = 5_000_000;

    /** For a query that computes or waits instead of reading. A node watches every 20 ms. */
    private static final int TICKS_MAX = 2;

    private final LongSupplier nanoClock;
    private int operations;
    private long lastNanos;
    private long spentNanos;
    private long longestNanos;
    private int ticks;

    QueryBudget(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    boolean trySpendOperation() {
        operations++;
        if (operations % OPERATIONS_PER_CLOCK_READ == 0) {
            long nowNanos = nanoClock.getAsLong();
            long intervalNanos = operations == OPERATIONS_PER_CLOCK_READ ? 0 : nowNanos - lastNanos;
            lastNanos = nowNanos;
            spentNanos += intervalNanos;
            longestNanos = Math.max(longestNanos, intervalNanos);
        }
        return operations <= OPERATIONS_MAX && spentNanos - longestNanos <= NANOS_MAX;
    }

    boolean trySpendTick() {
        ticks++;
        return ticks <= TICKS_MAX;
    }
}
