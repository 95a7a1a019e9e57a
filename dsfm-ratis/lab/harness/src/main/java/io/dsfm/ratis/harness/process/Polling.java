package io.dsfm.ratis.harness.process;

import java.time.Duration;

/** Waits for a change in another process. */
public final class Polling {

    @FunctionalInterface
    public interface Condition<E extends Exception> {
        boolean holds() throws E;
    }

    private Polling() {}

    /** Tests the condition at least once, and returns whether it held before the timeout. */
    public static <E extends Exception> boolean until(Duration timeout, long pauseMillis, Condition<E> condition)
            throws E, InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            Thread.sleep(pauseMillis);
        }
        return true;
    }
}
