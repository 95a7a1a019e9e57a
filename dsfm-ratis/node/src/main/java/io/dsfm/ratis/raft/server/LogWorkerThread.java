package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.thread.Daemons;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Speeds up the shutdown of Ratis's log worker thread. When idle, that thread checks only once a second whether the log
 * is closed, which would delay every node shutdown.
 *
 * <p>Threading: the worker thread calls {@link #onWriting}; the thread that closes the node calls {@link #close}.
 */
final class LogWorkerThread {

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The log is closed just before its worker is told to stop. Interrupting the worker in between logs a warning. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private volatile @Nullable Thread thread;

    /** Records the calling thread as the log worker. */
    void onWriting() {
        if (thread == null) {
            thread = Thread.currentThread();
        }
    }

    /** Closes the server, interrupting the worker if it has nothing left to write. */
    void close(RaftServer server, RaftLog log) throws IOException {
        Thread waker = Daemons.named("log-end").newThread(() -> wakeOnceClosed(log));
        if (log.isOpened() && log.getFlushIndex() >= log.getNextIndex() - 1) {
            waker.start();
        }
        try {
            server.close();
        } finally {
            waker.interrupt();
        }
    }

    private void wakeOnceClosed(RaftLog log) {
        Thread writer = thread;
        while (log.isOpened() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(this, CHECK_NANOS);
        }
        LockSupport.parkNanos(this, GRACE_NANOS);
        while (writer != null && writer.isAlive() && !Thread.currentThread().isInterrupted()) {
            if (writer.getState() == Thread.State.TIMED_WAITING) { // idle, not writing
                writer.interrupt();
                return;
            }
            LockSupport.parkNanos(this, CHECK_NANOS);
        }
    }
}
