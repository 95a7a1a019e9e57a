package io.dsfm.ratis.peers;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Keeps the calling thread busy for a fixed CPU time, in place of an application's logic. */
public final class Work {

    /** The system property with the service's work per request. */
    static final String PROPERTY = "bench.work.micros";

    public static final int MICROS = Integer.getInteger(PROPERTY, 0);

    /** A request that starts with this number needs no work. */
    static final long SKIP = 0;

    /** A longer gap between two readings of the clock means that the thread was not running. */
    private static final long MAX_STEP_NANOS = TimeUnit.MICROSECONDS.toNanos(5);

    private Work() {}

    /**
     * Spins until the thread has run for the given time, so that being preempted saves no work. It does not use the
     * thread's CPU clock, which virtual threads lack.
     */
    public static void spin(int micros, LongSupplier nanoTime) {
        long leftNanos = TimeUnit.MICROSECONDS.toNanos(micros);
        long previousNanos = nanoTime.getAsLong();
        while (leftNanos > 0) {
            long nowNanos = nanoTime.getAsLong();
            leftNanos -= Math.min(nowNanos - previousNanos, MAX_STEP_NANOS);
            previousNanos = nowNanos;
        }
    }
}
