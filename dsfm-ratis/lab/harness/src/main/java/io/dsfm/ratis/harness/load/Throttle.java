package io.dsfm.ratis.harness.load;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Holds each request back until it is due and the window has room for it.
 *
 * <p>Threading: one thread at a time acquires; any thread releases.
 */
public final class Throttle {

    /** Returned by {@link #acquire} if the window stayed full for the whole timeout. */
    public static final long TIMED_OUT = Long.MIN_VALUE;

    private final Pace pace;
    private final int window;
    private final Semaphore room;
    private final LoadClock clock;

    /** Creates a throttle that allows at most {@code window} requests in flight. */
    public Throttle(Pace pace, int window, LoadClock clock) {
        this.pace = pace;
        this.window = window;
        this.room = new Semaphore(window);
        this.clock = clock;
    }

    /**
     * Waits until the next request may be sent.
     *
     * @return the time from which the request's latency counts, or {@link #TIMED_OUT}
     */
    public long acquire(Duration timeout) throws InterruptedException {
        if (pace.isUnbounded()) {
            return awaitRoom(1, timeout) ? clock.nanoTime() : TIMED_OUT;
        }
        long dueNanos = pace.next(clock.nanoTime());
        clock.awaitNanos(dueNanos);
        return awaitRoom(1, timeout) ? dueNanos : TIMED_OUT;
    }

    /** Takes a slot in the window if one is free, regardless of the pace. */
    public boolean tryAcquire() {
        return room.tryAcquire();
    }

    /** Frees the slot of a request that has completed or failed. */
    public void release() {
        room.release();
    }

    /** The number of requests acquired and not yet released. */
    public int inFlight() {
        return window - room.availablePermits();
    }

    /** Waits until no request is in flight; returns false on timeout. */
    public boolean drain(Duration timeout) throws InterruptedException {
        boolean isDrained = awaitRoom(window, timeout);
        if (isDrained) {
            room.release(window);
        }
        return isDrained;
    }

    private boolean awaitRoom(int slots, Duration timeout) throws InterruptedException {
        return room.tryAcquire(slots, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
