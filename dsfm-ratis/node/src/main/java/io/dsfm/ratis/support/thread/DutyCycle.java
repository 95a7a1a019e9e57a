package io.dsfm.ratis.support.thread;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Serializes work from many threads without a lock or a wake-up. The caller of {@link #run} does the work inline,
 * unless another thread already is; that thread then picks up the new work, and the caller returns immediately.
 *
 * <p>Threading: any thread. Each invocation of the work happens-before the next.
 *
 * <p>Invariant: after every call of {@link #run}, the work is invoked at least once more, by the caller, the active
 * thread or the relief thread.
 */
public final class DutyCycle {

    /** After this many consecutive steps, the thread hands off so that it can return to its own work, such as I/O. */
    private static final int STEPS_MAX = 32;

    private static final long CHECK_NANOS = 100_000;

    private final BooleanSupplier work;
    private final Runnable relief;
    /** Calls of {@link #run} not yet served; 0 while idle. */
    private final AtomicInteger calls = new AtomicInteger();

    private volatile boolean isEnded;

    /**
     * Creates a duty cycle.
     *
     * @param work does one step and returns whether there was anything to do; must not throw
     * @param relief makes another thread call {@link #run} soon
     */
    public DutyCycle(BooleanSupplier work, Runnable relief) {
        this.work = work;
        this.relief = relief;
    }

    /**
     * Waits for the current step to finish and prevents any further ones. Idempotent.
     *
     * @return false on timeout
     */
    public boolean end(long waitNanos) {
        long deadlineNanos = System.nanoTime() + waitNanos;
        while (!isEnded && !calls.compareAndSet(0, 1)) { // take ownership and never give it back
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            LockSupport.parkNanos(this, CHECK_NANOS);
        }
        isEnded = true;
        return true;
    }

    /** Runs the work until none is left, unless another thread already is. */
    public void run() {
        if (calls.getAndIncrement() != 0) {
            return;
        }
        int steps = 0;
        int seen = 1;
        do {
            while (work.getAsBoolean()) {
                steps++;
                if (steps == STEPS_MAX) {
                    calls.set(0);
                    relief.run();
                    return;
                }
            }
            seen = calls.addAndGet(-seen);
        } while (seen != 0);
    }
}
