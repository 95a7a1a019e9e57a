package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.support.thread.Daemons;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up a running node's JVM and then creates the CDS archive, without ever delaying the node.
 *
 * <p>The warm-up waits until the node has caught up, or has nothing to do because there is no leader. It is skipped or
 * cancelled once the node leads: requests then run the same code, and must not compete with it.
 *
 * <p>Threading: any thread; the steps run on their own threads.
 */
final class BackgroundPreparation implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundPreparation.class);
    private static final long POLL_MILLIS = 20;
    /** Enough for a leader to reach a node that has just started, and for waiting clients to get their results. */
    private static final Duration DELAY = Duration.ofSeconds(2);
    /** How long shutdown waits for a step to delete its temporary files. */
    private static final long CLEANUP_MILLIS = 3_000;

    /** {@code isIdle} tells whether the node knows no leader and has executed its whole log. */
    record Node(BooleanSupplier leads, BooleanSupplier isCaughtUp, BooleanSupplier isIdle) {}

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

    /**
     * Starts the steps, unless {@link #cancel} was called.
     *
     * @param warmUp gets a thread group of its own; null if the JVM is already warm
     */
    synchronized void start(Node node, @Nullable Step warmUp, Step archive) {
        if (isCancelled) {
            return;
        }
        thread = Daemons.named("prepare")
                .newThread(() -> attempt(() -> {
                    if (warmUp != null && awaitQuietMoment(node)) {
                        warmUp(warmUp, node.leads, "this node has become the leader");
                    }
                    archive.run();
                }));
        thread.start();
    }

    /** Returns false if the node has become the leader instead. */
    private boolean awaitQuietMoment(Node node) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            boolean isQuiet = System.nanoTime() - startNanos >= delay.toNanos()
                    && (node.isCaughtUp.getAsBoolean() || node.isIdle.getAsBoolean());
            if (node.leads.getAsBoolean()) { // read last, since a leader is caught up too
                return false;
            }
            if (isQuiet) {
                return true;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Runs the warm-up to completion, or until it should stop for the given reason. A failure is only logged. */
    static void warmUp(Step warmUp, BooleanSupplier shouldStop, String reason) throws InterruptedException {
        WarmUpThreads threads = new WarmUpThreads();
        Thread warming = new Thread(threads, () -> attempt(warmUp), "warm-up");
        warming.start();
        try {
            while (warming.isAlive() && !shouldStop.getAsBoolean()) {
                warming.join(POLL_MILLIS);
            }
            if (warming.isAlive()) {
                LOG.info("ending the warm-up early, because {}", reason);
            }
        } finally {
            warming.interrupt();
            awaitCleanup(warming);
            threads.isOver = true;
        }
    }

    private static void awaitCleanup(Thread warming) throws InterruptedException {
        try {
            warming.join();
        } catch (InterruptedException e) {
            warming.join(); // cancelled while the warm-up was already ending
            throw e;
        }
    }

    /** Keeps an uncaught exception in the warm-up's nodes from terminating the process. */
    private static final class WarmUpThreads extends ThreadGroup {
        /** Threads that outlive the warm-up belong to pools that the real node uses too. */
        private volatile boolean isOver;

        WarmUpThreads() {
            super("warm-up");
        }

        @Override
        public void uncaughtException(Thread failed, Throwable failure) {
            if (isOver) {
                super.uncaughtException(failed, failure);
            } else {
                LOG.debug("a thread of the warm-up failed: thread={}", failed.getName(), failure);
            }
        }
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

    /** Cancels the steps without waiting for them. */
    synchronized void cancel() {
        if (!isCancelled && thread != null) {
            thread.interrupt();
        }
        isCancelled = true;
    }

    /** Cancels the steps, and waits briefly for them to clean up. */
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
