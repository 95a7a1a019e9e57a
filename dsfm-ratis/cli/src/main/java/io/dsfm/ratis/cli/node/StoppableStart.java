package io.dsfm.ratis.cli.node;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Makes a node's startup cancellable at any time. During the preparation phase, {@link #stop} interrupts the starting
 * thread. Once the node has begun to open its data, it finishes starting and is then closed, because an interrupt would
 * close its files in the middle of a write.
 *
 * <p>Threading: the constructing thread calls {@link #run} once; another thread may call {@link #stop}.
 */
final class StoppableStart {

    private final Thread starter = Thread.currentThread();
    /** The started node; null if the preparation failed or was interrupted. */
    private final CompletableFuture<@Nullable AutoCloseable> outcome = new CompletableFuture<>();

    private boolean isPrepared;
    private boolean isStopped;

    /**
     * Runs the preparation and then starts the node.
     *
     * @param preparation returns the action that starts the node; it must need no cleanup, even if it is interrupted
     * @throws InterruptedException if {@link #stop} was called meanwhile; that call closes the node
     */
    <N extends AutoCloseable> N run(Callable<Callable<N>> preparation) throws Exception {
        Callable<N> start;
        try {
            start = preparation.call();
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
            outcome.completeExceptionally(e); // no effect if the node did start
            throw e;
        }
    }

    /**
     * Stops whatever {@link #run} has started, and waits until it is gone.
     *
     * @throws Exception if the node failed to start or to close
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

    synchronized boolean isStopped() {
        return isStopped;
    }

    private synchronized void endPreparation() throws InterruptedException {
        requireNotStopped();
        isPrepared = true;
    }

    private synchronized void requireNotStopped() throws InterruptedException {
        if (isStopped) {
            throw new InterruptedException("startup was cancelled");
        }
    }
}
