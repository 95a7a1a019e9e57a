package io.dsfm.service.guard;

import org.jspecify.annotations.Nullable;

/**
 * Runs an attempt on a new thread with a large stack.
 *
 * <p>Threading: used by the thread that starts it.
 */
final class DeepThread<T> {

    /** Holds 20,000 levels of recursion through a stream, which take about 1.2 KB each. */
    static final long DEEP_STACK_BYTES = 32L << 20;

    static final long DEEPEST_STACK_BYTES = 256L << 20;

    final Thread thread;
    private @Nullable T result;
    private boolean wasInterrupted;

    DeepThread(Attempt attempt, Attempt.Body<T> body, long stackBytes) {
        String name = Thread.currentThread().getName() + "-deep";
        thread = new Thread(null, () -> result = attempt.run(body), name, stackBytes);
        thread.setDaemon(true);
    }

    /** Starts the thread, or stops the attempt if the JVM has no room for it. */
    void start(Attempt attempt) {
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            attempt.stop(new Attempt.Limit("got no thread with a large stack", "check the node's memory; cause=" + e));
        }
    }

    /** Returns whether the thread has ended. An interrupt is postponed, because the attempt is using the state. */
    boolean awaitEnd(long timeoutMillis) {
        try {
            thread.join(timeoutMillis);
        } catch (InterruptedException e) {
            wasInterrupted = true;
        }
        return !thread.isAlive();
    }

    /** Ends the waiting, and returns what the body has returned, if anything. */
    @Nullable
    T finish() {
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return result;
    }
}
