package io.dsfm.ratis.client;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Exponential backoff with a cap. Jitter takes up to half off each delay, so that clients do not retry in lockstep.
 *
 * <p>Threading: not thread-safe.
 */
final class Backoff {

    static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final long firstNanos;
    private final int growth;
    private final long limitNanos;
    private long currentNanos;

    /** Starts at one millisecond and doubles. */
    Backoff(long limitNanos) {
        this(FIRST_NANOS, 2, limitNanos);
    }

    /** Multiplies the delay by {@code growth} after each attempt. */
    Backoff(long firstNanos, int growth, long limitNanos) {
        this.firstNanos = firstNanos;
        currentNanos = firstNanos;
        this.growth = growth;
        this.limitNanos = limitNanos;
    }

    /** Returns the current delay and increases the next one. */
    long nextNanos() {
        long nanos = currentNanos - (long) (ThreadLocalRandom.current().nextDouble() / 2 * currentNanos);
        currentNanos = Math.min(limitNanos, currentNanos * growth);
        return nanos;
    }

    /** Returns to the initial delay, after a success. */
    void reset() {
        currentNanos = firstNanos;
    }
}
