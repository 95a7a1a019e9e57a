package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.Threads;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Waits by a clock that stands still while this JVM is cold or short of CPU time, or its disk is slow, because real nodes then miss
 * their own timeouts. Overload therefore makes a wait longer. It can hide a stall that ends by itself, but not one that lasts.
 *
 * <p>Threading: any thread.
 */
final class Patience {

    /** How long a group may show no progress. It covers the longest automatic pause, which is a query's deadline and a rebuild. */
    static final Duration BOUND = Duration.ofSeconds(15);

    private static final Duration OVERLOAD_MAX = Duration.ofMinutes(2);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    /** A tick is a chain of wake-ups, like a request, so that it is delayed as much. */
    private static final int WAKE_UPS = 100;

    private static final long TICK_MILLIS = 400;
    /** A tick that takes longer does not count. The excess is about half an election timeout. */
    private static final long TICK_MILLIS_MAX = 640;

    /** Other processes only slow the clock down, because they may fill the machine however little the nodes need. */
    private static final int SHARED_CPU_DIVISOR = 4;

    /** A tick does not count if busy threads take this many times longer than they would alone. */
    private static final double SLOWDOWN_MAX = 10;

    /** Another group starts only well below that. */
    private static final double SLOWDOWN_WITH_ROOM_MAX = 4;

    private static final AtomicLong CLOCK_MILLIS = new AtomicLong();
    private static final AtomicLong PACE_MILLIS = new AtomicLong();
    private static final AtomicLong CALM_TICKS = new AtomicLong();

    /** Longer than any limit after which a node stops an instance. */
    private static final int QUIET_TICKS_MIN = 8;

    private static volatile boolean isCpuShared;
    private static volatile double slowdown;
    private static volatile long tickStartNanos;

    /** The machine was too busy for a verdict. */
    static final class OverloadException extends RuntimeException {}

    private Patience() {}

    /** Starts the clocks, once per JVM. */
    static void start(Contention contention) {
        Threads.start(() -> {
            while (true) {
                tick(contention);
            }
        });
    }

    private static void tick(Contention contention) {
        tickStartNanos = System.nanoTime();
        for (int i = 0; i < WAKE_UPS; i++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS / WAKE_UPS));
            PACE_MILLIS.addAndGet(TICK_MILLIS / WAKE_UPS);
        }
        boolean isOnTime = isTickOnTime();
        boolean isCold = contention.isJvmCold();
        isCpuShared = contention.isCpuShared();
        tickStartNanos = System.nanoTime(); // the measurements are not part of the tick
        slowdown = contention.measureSlowdown();
        if (isOnTime && !isCold && slowdown <= SLOWDOWN_MAX && !contention.isDiskSlow()) {
            CLOCK_MILLIS.addAndGet(isCpuShared ? TICK_MILLIS / SHARED_CPU_DIVISOR : TICK_MILLIS);
            CALM_TICKS.incrementAndGet();
        } else {
            CALM_TICKS.set(0);
        }
    }

    private static boolean isTickOnTime() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - tickStartNanos) <= TICK_MILLIS_MAX;
    }

    static long nowMillis() {
        return CLOCK_MILLIS.get();
    }

    /** The clock of schedules, which slows down with the nodes, but never stops. */
    static long paceMillis() {
        return PACE_MILLIS.get();
    }

    /** Lets time pass on the clock of schedules. */
    static void pace(Duration time) {
        long endMillis = paceMillis() + time.toMillis();
        for (long left = time.toMillis(); left > 0; left = endMillis - paceMillis()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(left + TICK_MILLIS / WAKE_UPS));
        }
    }

    /** Whether the last few ticks have all counted. */
    static boolean isCalm() {
        return CALM_TICKS.get() >= 2;
    }

    static boolean hasRoomForGroup() {
        return isCalm() && slowdown <= SLOWDOWN_WITH_ROOM_MAX;
    }

    /** Whether no thread can have starved during the last seconds. */
    static boolean isQuiet() {
        return CALM_TICKS.get() >= QUIET_TICKS_MIN && !isCpuShared && isTickOnTime();
    }

    static boolean await(Duration bound, BooleanSupplier condition) {
        return await(bound, () -> 0, condition);
    }

    /** Returns whether the condition held before {@code progress} had made no new high for the bound. */
    static boolean await(Duration bound, LongSupplier progress, BooleanSupplier condition) {
        long endNanos = System.nanoTime() + bound.plus(OVERLOAD_MAX).toNanos();
        long highest = progress.getAsLong();
        long sinceMillis = nowMillis();
        while (!condition.getAsBoolean()) {
            long now = progress.getAsLong();
            if (now > highest) {
                highest = now;
                sinceMillis = nowMillis();
            } else if (nowMillis() - sinceMillis > bound.toMillis()) {
                return false;
            } else if (System.nanoTime() - endNanos > 0) {
                throw new OverloadException();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }
}
