package io.dsfm.ratis.support.thread;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for threads that write to the data directory, which must stay locked until they have ended. */
public final class Termination {

    private static final Logger LOG = LoggerFactory.getLogger(Termination.class);
    /** A stalled disk must not prevent the shutdown. */
    private static final long WAIT_SECONDS_MAX = 5;

    private Termination() {}

    /**
     * Runs a shutdown on a thread of its own, which receives the caller's interrupts. After the timeout, logs where that
     * thread waits and leaves it to finish alone.
     */
    public static void runWithin(Duration timeout, String name, Runnable shutdown) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        boolean wasInterrupted = Thread.currentThread().isInterrupted();
        Thread thread = Daemons.named(name).newThread(() -> {
            try {
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
                shutdown.run();
                ended.complete(null);
            } catch (RuntimeException | Error e) {
                ended.completeExceptionally(e);
            }
        });
        thread.start();
        join(thread, timeout);

        if (ended.isDone()) {
            rethrow(ended.handle((done, failure) -> failure).join());
        } else {
            LOG.warn(
                    "abandoning a shutdown that did not end: thread={}, waited={}s, at:\n    {}",
                    thread.getName(),
                    timeout.toSeconds(),
                    Arrays.stream(thread.getStackTrace())
                            .map(StackTraceElement::toString)
                            .collect(Collectors.joining("\n    ")));
        }
    }

    private static void join(Thread thread, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        boolean isInterrupted = Thread.interrupted();
        while (thread.isAlive() && System.nanoTime() - deadlineNanos < 0) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
            } catch (InterruptedException e) {
                isInterrupted = true;
                thread.interrupt();
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static void rethrow(@Nullable Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure instanceof RuntimeException exception) {
            throw exception;
        }
    }

    /** Waits for the running tasks of an executor that was shut down. */
    public static void await(String name, ExecutorService executor) {
        try {
            if (!executor.awaitTermination(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("a thread is still running {} s after it was stopped: thread={}", WAIT_SECONDS_MAX, name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
