package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.support.thread.Daemons;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a division's thread pool, on which Ratis builds a follower's reply after the fsync. The log worker runs that
 * task itself, so the reply waits for no other thread. All other tasks still run on the pool.
 *
 * <p>The task takes only the log's lock, which no thread holds while it waits for the worker.
 *
 * <p>Threading: any thread. Ratis shuts the executor down.
 */
final class ReplyExecutor extends ThreadPoolExecutor {

    private volatile @Nullable Thread logWorker;

    ReplyExecutor() {
        super(0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), Daemons.named("raft-tasks"));
    }

    /** Called by the log worker, which submits nothing but replies. */
    void onFlushed() {
        logWorker = Thread.currentThread();
    }

    /**
     * Interrupts the tasks, for which Ratis then waits a whole day. One may be waiting for the target of a leadership
     * transfer, whose reply no longer matters.
     */
    @Override
    public void shutdown() {
        shutdownNow();
    }

    @Override
    public void execute(Runnable task) {
        if (Thread.currentThread() == logWorker) {
            task.run();
        } else {
            super.execute(task);
        }
    }
}
