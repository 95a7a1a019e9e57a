package io.dsfm.ratis.harness.load;

import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each request is due. Times are {@link System#nanoTime()} values.
 *
 * <p>Threading: thread-safe, so that several workers can share one rate.
 */
public final class Pace {

    private final double gapNanos;
    private final @Nullable Random stagger;
    private long originNanos;
    private long requests;

    private Pace(double perSecond, @Nullable Random stagger, long startNanos) {
        this.gapNanos = perSecond == 0 ? 0 : 1e9 / perSecond;
        this.stagger = stagger;
        this.originNanos = startNanos;
    }

    /**
     * Fixes all due times in advance. A stall then counts against every request that it delays, which avoids coordinated
     * omission.
     *
     * @param perSecond requests per second, or 0 to make every request due immediately
     */
    public static Pace fixed(double perSecond, long startNanos) {
        return new Pace(perSecond, null, startNanos);
    }

    /** Draws each gap uniformly from zero to twice the mean, like Jepsen's {@code stagger}. Lost time is not made up. */
    public static Pace staggered(double perSecond, Random random, long startNanos) {
        return new Pace(perSecond, random, startNanos);
    }

    /** Whether requests are sent as fast as the window allows. */
    public boolean isUnbounded() {
        return gapNanos == 0;
    }

    /** Returns the due time of the next request, and advances the schedule. */
    public synchronized long next(long nowNanos) {
        if (stagger == null) {
            return isUnbounded() ? nowNanos : dueNanos(requests++);
        }
        originNanos += Math.max(0, nowNanos - originNanos) + (long) (2 * gapNanos * stagger.nextDouble());
        return originNanos;
    }

    /** Makes all remaining requests due later, so that a deliberate pause does not count as latency. */
    public synchronized void postpone(long nanos) {
        originNanos += nanos;
    }

    /**
     * Makes all remaining requests due earlier, so that the next one is due now. Has no effect if it is already
     * overdue.
     */
    public synchronized void expedite(long nowNanos) {
        originNanos -= Math.max(0, dueNanos(requests) - nowNanos);
    }

    private long dueNanos(long request) {
        return originNanos + (long) (request * gapNanos);
    }
}
