package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.support.thread.Daemons;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a division's thread pool, on which Ratis builds a follower's reply after the fsync. That task goes to the event
 * loop instead, which has to wake up anyway to send the reply. All other tasks still run on the pool.
 *
 * <p>The task takes the log's lock, which an append holds while it waits for a stalled disk. So it runs neither on the log
 * worker, nor on an event loop while such an append may be in progress.
 *
 * <p>Threading: any thread. Ratis shuts the executor down.
 */
final class ReplyExecutor extends ThreadPoolExecutor {

    private final BooleanSupplier mayBlock;

    private volatile @Nullable Thread logWorker;
    private volatile @Nullable Executor eventLoop;

    /** {@code mayBlock} is asked on the event loop whether another thread may hold the log's lock for long. */
    ReplyExecutor(BooleanSupplier mayBlock) {
        super(0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), Daemons.named("raft-tasks"));
        this.mayBlock = mayBlock;
    }

    /** Called by the log worker, which submits nothing but replies. */
    void onFlushed() {
        logWorker = Thread.currentThread();
    }

    /** Sets the event loop on which the leader's entries arrive; null if the network has none. */
    void replyOn(@Nullable Executor loop) {
        eventLoop = loop;
    }

    @Override
    public void execute(Runnable task) {
        Executor loop = eventLoop;
        if (loop == null || Thread.currentThread() != logWorker) {
            super.execute(task);
            return;
        }
        try {
            loop.execute(() -> reply(task));
        } catch (RejectedExecutionException e) {
            super.execute(task); // the node is shutting down
        }
    }

    private void reply(Runnable task) {
        if (!mayBlock.getAsBoolean()) {
            task.run();
            return;
        }
        try {
            super.execute(task);
        } catch (RejectedExecutionException e) {
            // the division is closed, and so are its links
        }
    }
}
