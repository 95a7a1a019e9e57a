package io.dsfm.ratis.raft;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Admits entries and snapshots from other nodes only between {@link #open} and {@link #close}. This keeps a node
 * without data from accepting anything before it has been admitted, and gives a stopping node a fixed end of the log to
 * flush.
 *
 * <p>Threading: any thread.
 */
public final class AppendGate {

    private static final long CHECK_NANOS = 100_000L;

    private final AtomicInteger inProgress = new AtomicInteger();
    private volatile boolean isOpen;
    private volatile boolean isClosed;

    /** Starts admitting appends; has no effect after {@link #close}. */
    public AppendGate open() {
        isOpen = true;
        return this;
    }

    public boolean isOpen() {
        return isOpen && !isClosed;
    }

    /** Returns whether an append may begin. If so, the caller must call {@link #end} afterwards. */
    public boolean tryBegin() {
        inProgress.incrementAndGet();
        if (!isOpen()) {
            inProgress.decrementAndGet();
            return false;
        }
        return true;
    }

    /** The append has reached the log or was rejected. */
    public void end() {
        inProgress.decrementAndGet();
    }

    /** Rejects new appends and waits for those in progress; returns false if they do not finish in time. */
    public boolean close(Duration timeout) {
        isClosed = true;
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (inProgress.get() > 0) {
            if (System.nanoTime() - deadlineNanos > 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(this, CHECK_NANOS);
        }
        return true;
    }
}
