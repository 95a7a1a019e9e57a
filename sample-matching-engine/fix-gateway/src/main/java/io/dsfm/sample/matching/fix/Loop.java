package io.dsfm.sample.matching.fix;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The thread that runs all sessions' queues and sends their reports. Once it is closed, it drops its tasks. */
final class Loop implements Executor {

    private final ThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, task -> new Thread(task, "fix-sessions"), new ThreadPoolExecutor.DiscardPolicy());

    @Override
    public void execute(Runnable task) {
        thread.execute(() -> {
            if (!thread.isShutdown()) {
                FixGateway.runOrHalt(task::run);
            }
        });
    }

    /** The future never completes if the loop is closed first. */
    CompletableFuture<Void> call(Runnable task) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        execute(() -> {
            task.run();
            done.complete(null);
        });
        return done;
    }

    /** Returns when no task runs any more. */
    void close() throws InterruptedException {
        thread.shutdown();
        thread.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }
}
