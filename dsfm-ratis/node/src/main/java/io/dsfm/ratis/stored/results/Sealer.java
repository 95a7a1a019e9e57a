package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Fsyncs result files as they grow and closes finished ones, on a background thread so that new results do not wait. A
 * file that was not fsynced before a power failure is detected as damaged when it is read.
 *
 * <p>Threading: one thread calls the methods; the executor does the work.
 *
 * <p>Failure: a failed fsync runs its file's callback, and is thrown by the next {@link #check} or {@link #close}.
 */
final class Sealer {

    /** Fsync in small steps. The Raft log's fsyncs queue behind these, so syncing a whole file would delay commits. */
    static final int STEP_BYTES = 256 << 10;

    private static final long CLOSE_MILLIS = 10_000;

    private final ExecutorService executor;
    private volatile @Nullable IOException failure;
    private volatile boolean isStepPending;
    private long unsyncedBytes;

    Sealer(ExecutorService executor) {
        this.executor = executor;
    }

    /** Creates a sealer whose thread exits when idle. */
    static Sealer start() {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Daemons.named("stream-seal"));
        executor.allowCoreThreadTimeOut(true);
        return new Sealer(executor);
    }

    /** Counts written bytes, and schedules an fsync after each step unless one is still pending. */
    void onWritten(FileChannel file, int bytes, Runnable onFailed) {
        unsyncedBytes += bytes;
        if (unsyncedBytes >= STEP_BYTES && !isStepPending) {
            unsyncedBytes = 0;
            isStepPending = true;
            executor.execute(() -> step(file, onFailed));
        }
    }

    private void step(FileChannel file, Runnable onFailed) {
        try {
            file.force(false);
        } catch (IOException e) {
            if (file.isOpen()) { // otherwise the file was abandoned concurrently
                onFailed.run();
                failure = e;
            }
        } finally {
            isStepPending = false;
        }
    }

    /** Fsyncs and closes the file in the background. */
    void seal(FileChannel file, Runnable onFailed) {
        executor.execute(() -> {
            try (file) {
                file.force(true);
            } catch (IOException e) {
                onFailed.run();
                failure = e;
            }
        });
    }

    /** Throws if an fsync has failed since the last call. */
    void check() throws IOException {
        IOException failed = failure;
        if (failed != null) {
            failure = null;
            throw new IOException("cannot fsync results: " + failed.getMessage(), failed);
        }
    }

    /** Waits for pending work. */
    void close() throws IOException {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new IOException("timed out fsyncing results: waitedMillis=" + CLOSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while fsyncing results", e);
        }
        check();
    }

    /** Lets pending work finish without waiting for it. */
    void abandon() {
        executor.shutdown();
    }
}
