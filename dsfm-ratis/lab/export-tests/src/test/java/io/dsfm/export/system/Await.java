package io.dsfm.export.system;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Polls for conditions. */
final class Await {

    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final long POLL_MILLIS = 25;

    private Await() {}

    static void until(String what, Callable<Boolean> condition) throws Exception {
        reaches(what, 1, () -> condition.call() ? 1L : 0L);
    }

    /** Waits until a counter has reached the target. Fails only if the counter stalls for {@link #TIMEOUT}. */
    static void reaches(String what, long target, Callable<Long> counter) throws Exception {
        long best = Long.MIN_VALUE;
        long progressNanos = System.nanoTime();
        for (long value = counter.call(); value < target; value = counter.call()) {
            if (value > best) {
                best = value;
                progressNanos = System.nanoTime();
            } else if (System.nanoTime() - progressNanos > TIMEOUT.toNanos()) {
                throw new AssertionError("timed out waiting for " + what + ": value=" + value + ", target=" + target);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
