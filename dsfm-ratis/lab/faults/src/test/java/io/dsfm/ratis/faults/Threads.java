package io.dsfm.ratis.faults;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Starts threads, and waits for conditions. */
public final class Threads {

    private static final long POLL_NANOS = 60_000_000;

    private Threads() {}

    public static void start(Runnable task) {
        Thread thread = new Thread(task, "faults");
        thread.setDaemon(true);
        thread.start();
    }

    /** Lets time pass, for timeouts to expire. */
    public static void pause(Duration time) {
        await(time, new CompletableFuture<>());
    }

    /** Returns whether the future completed within the bound, normally or not. */
    public static boolean await(Duration bound, CompletableFuture<?> future) {
        return future.handle((result, failure) -> true)
                .completeOnTimeout(false, bound.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    /** Returns whether the condition held within the bound. */
    public static boolean await(Duration bound, BooleanSupplier condition) {
        long endNanos = System.nanoTime() + bound.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - endNanos > 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }
}
