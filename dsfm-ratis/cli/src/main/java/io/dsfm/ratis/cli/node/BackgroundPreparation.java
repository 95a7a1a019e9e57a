package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.support.thread.Daemons;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a step beside a node, such as creating the CDS archive, without ever delaying the node.
 *
 * <p>Threading: any thread; the step runs on its own thread.
 */
final class BackgroundPreparation implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundPreparation.class);

    /** Enough for a leader to reach a node that has just started, and for waiting clients to get their results. */
    private static final Duration DELAY = Duration.ofSeconds(2);
    /** How long shutdown waits for a step to delete its temporary files. */
    private static final long CLEANUP_MILLIS = 3_000;

    /** Work that ends soon after an interrupt. */
    @FunctionalInterface
    interface Step {
        void run() throws Exception;
    }

    private final Duration delay;
    private @Nullable Thread thread;
    private boolean isCancelled;

    BackgroundPreparation() {
        this(DELAY);
    }

    BackgroundPreparation(Duration delay) {
        this.delay = delay;
    }

    /** Starts the step after a delay, unless {@link #cancel} was called. */
    synchronized void start(Step step) {
        if (isCancelled) {
            return;
        }
        thread = Daemons.named("prepare")
                .newThread(() -> attempt(() -> {
                    Thread.sleep(delay.toMillis());
                    step.run();
                }));
        thread.start();
    }

    private static void attempt(Step step) {
        try {
            step.run();
        } catch (InterruptedException e) {
            // cancelled; the thread ends here
        } catch (Exception | Error e) {
            LOG.warn("a background preparation step failed, which does not affect the node: {}", e.toString());
        }
    }

    /** Cancels the step without waiting for it. */
    synchronized void cancel() {
        if (!isCancelled && thread != null) {
            thread.interrupt();
        }
        isCancelled = true;
    }

    /** Cancels the step, and waits briefly for it to clean up. */
    @Override
    public void close() {
        cancel(); // the thread cannot change after this
        try {
            if (thread != null) {
                thread.join(CLEANUP_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
