package io.dsfm.ratis.support.thread;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free wake-up signal for one waiting thread.
 *
 * <p>Threading: one thread waits; any thread signals. No signal is lost, but a wake-up may be spurious, so the waiter
 * must check for work in a loop.
 */
public final class Wake {

    private final @Nullable Runnable pause;
    private volatile boolean isSignalled;
    private volatile @Nullable Thread waiting;

    /** Creates a signal whose waiter parks. */
    public Wake() {
        this(null);
    }

    /** Creates a signal whose waiter busy-polls, running {@code pause} between polls; or parks, if that is null. */
    public Wake(@Nullable Runnable pause) {
        this.pause = pause;
    }

    public void signal() {
        if (!isSignalled) {
            isSignalled = true;
            Thread thread = waiting;
            if (thread != null) {
                LockSupport.unpark(thread);
            }
        }
    }

    /** Waits up to {@code nanos}, unless there has been a signal since the last call. */
    public void await(long nanos) {
        if (pause == null) {
            sleep(nanos);
        } else {
            spin(pause, nanos);
        }
        isSignalled = false;
    }

    private void sleep(long nanos) {
        waiting = Thread.currentThread();
        if (!isSignalled) {
            LockSupport.parkNanos(this, nanos);
        }
        waiting = null;
    }

    private void spin(Runnable inBetween, long nanos) {
        long startNanos = System.nanoTime();
        while (!isSignalled && System.nanoTime() - startNanos < nanos) {
            inBetween.run();
        }
    }
}
