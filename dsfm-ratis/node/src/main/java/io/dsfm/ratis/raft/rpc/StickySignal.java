package io.dsfm.ratis.raft.rpc;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes a log appender's daemon thread. Ratis's implementation loses a signal that arrives while no thread is waiting,
 * which delays the work until the next heartbeat.
 *
 * <p>Threading: one thread waits; any thread signals. No signal is lost, but a wake-up may be spurious, so the waiter
 * must check for work in a loop.
 */
final class StickySignal extends AwaitForSignal {

    private final Semaphore signals = new Semaphore(0);

    StickySignal(Object name) {
        super(name);
    }

    @Override
    public void signal() {
        if (signals.availablePermits() == 0) {
            signals.release();
        }
    }

    @Override
    public void await() throws InterruptedException {
        signals.acquire();
        signals.drainPermits();
    }

    /** Returns whether there was a signal since the previous wait. */
    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        boolean isSignalled = signals.tryAcquire(time, unit);
        // The waiter checks for work next, which covers all signals so far.
        return signals.drainPermits() > 0 || isSignalled;
    }
}
