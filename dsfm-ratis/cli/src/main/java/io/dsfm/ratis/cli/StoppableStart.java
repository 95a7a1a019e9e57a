package io.dsfm.ratis.cli;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The start of a node, which can be stopped at any moment. The preparation is interrupted. A node that has begun to open its
 * data is left to finish and is then closed, since an interrupt would close its files in the middle of a write.
 *
 * <p>Threading: the thread that makes it calls {@link #run}, once; another one may call {@link #stop}.
 */
final class StoppableStart {

    /** Work that leaves nothing behind when it ends, also by an interrupt. */
    @FunctionalInterface
    interface Preparation<N> {
        /** Gives what starts the node. */
        Callable<N> run() throws Exception;
    }

    private final Thread starter = Thread.currentThread();
    /** The node; null if it ended with the preparation. */
    private final CompletableFuture<@Nullable AutoCloseable> outcome = new CompletableFuture<>();

    private boolean isPrepared;
    private boolean isStopped;

    /**
     * Prepares, and then starts the node.
     *
     * @throws InterruptedException if it was stopped meanwhile; {@link #stop} closes the node then
     */
    <N extends AutoCloseable> N run(Preparation<N> preparation) throws Exception {
        Callable<N> start;
        try {
            start = preparation.run();
            endPreparation();
        } catch (Exception | Error e) {
            outcome.complete(null);
            throw e;
        }
        try {
            N node = start.call();
            outcome.complete(node);
            requireNotStopped();
            return node;
        } catch (Exception | Error e) {
            outcome.completeExceptionally(e); // without effect if there is a node
            throw e;
        }
    }

    /**
     * Returns when nothing runs any more that {@link #run} has begun.
     *
     * @throws Exception why the node could not be started, or closed
     */
    void stop() throws Exception {
        synchronized (this) {
            isStopped = true;
            if (!isPrepared) {
                starter.interrupt();
            }
        }
        AutoCloseable node;
        try {
            node = outcome.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception failure ? failure : e;
        }
        if (node != null) {
            node.close();
        }
    }

    private synchronized void endPreparation() throws InterruptedException {
        requireNotStopped();
        isPrepared = true;
    }

    private synchronized void requireNotStopped() throws InterruptedException {
        if (isStopped) {
            throw new InterruptedException("the node was told to stop");
        }
    }
}
