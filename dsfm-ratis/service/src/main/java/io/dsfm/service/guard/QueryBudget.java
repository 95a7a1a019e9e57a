package io.dsfm.service.guard;

/**
 * Decides when a query has kept inputs waiting for long enough. A query with a few reads never looks at the clock, so a
 * pause of the JVM does not make it long.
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

    private int operations;
    private long startNanos;
    private int ticks;

    boolean trySpendOperation() {
        operations++;
        if (operations % OPERATIONS_PER_CLOCK_READ != 0) {
            return operations <= OPERATIONS_MAX;
        }
        long nowNanos = System.nanoTime();
        if (operations == OPERATIONS_PER_CLOCK_READ) {
            startNanos = nowNanos;
        }
        return operations <= OPERATIONS_MAX && nowNanos - startNanos <= NANOS_MAX;
    }

    boolean trySpendTick() {
        ticks++;
        return ticks <= TICKS_MAX;
    }
}
