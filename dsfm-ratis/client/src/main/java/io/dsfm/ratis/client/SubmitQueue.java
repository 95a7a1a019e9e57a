package io.dsfm.ratis.client;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hands requests from any thread to the client's event loop, and enforces the window with permits.
 *
 * <p>The requests themselves are the nodes of a lock-free stack, so adding one allocates nothing. A drain takes the whole
 * stack in one step and reverses it.
 *
 * <p>Threading: any thread adds; the event loop drains and releases permits.
 *
 * <p>Invariants: every queued request holds a permit, so the queue exceeds the window only while callbacks make calls.
 */
final class SubmitQueue {

    private final AtomicReference<@Nullable Request> newest = new AtomicReference<>();
    private final int window;
    private final Permits permits;
    /** Set once, when the queue stops accepting requests. */
    private volatile @Nullable Supplier<GroupClientException> ended;

    static final class Permits extends Semaphore {
        private static final long serialVersionUID = 1;

        Permits(int window) {
            super(window);
        }

        void reduce(int by) {
            reducePermits(by);
        }
    }

    SubmitQueue(int window) {
        this.window = window;
        permits = new Permits(window);
    }

    boolean tryReserve() {
        return permits.tryAcquire();
    }

    boolean tryReserve(long timeoutNanos) throws InterruptedException {
        return permits.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS);
    }

    void release() {
        permits.release();
    }

    /** Takes permits without waiting. They may go negative. */
    void reduce(int by) {
        permits.reduce(by);
    }

    /**
     * Adds a request that holds a permit.
     *
     * @return whether the queue was empty. The caller must then schedule a drain; otherwise another caller does
     */
    boolean add(Request request) {
        Request previous;
        do {
            previous = newest.get();
            request.next = previous;
        } while (!newest.compareAndSet(previous, request));
        if (ended != null) {
            failAll();
        }
        return previous == null;
    }

    /** Takes the requests that are queued now, oldest first. */
    void drain(Consumer<Request> taker) {
        Request request = reverse(newest.getAndSet(null));
        while (request != null) {
            Request next = request.next;
            request.next = null; // a future that the caller keeps must not retain other requests
            taker.accept(request);
            request = next;
        }
    }

    private static @Nullable Request reverse(@Nullable Request first) {
        Request reversed = null;
        Request request = first;
        while (request != null) {
            Request next = request.next;
            request.next = reversed;
            reversed = request;
            request = next;
        }
        return reversed;
    }

    /** Fails all queued and future requests with this exception. */
    void end(Supplier<GroupClientException> reason) {
        if (ended == null) {
            ended = reason;
            failAll();
            // Wake the threads that are waiting for a permit, so that they fail too.
            permits.release(window);
        }
    }

    private void failAll() {
        Supplier<GroupClientException> reason = ended;
        if (reason != null) {
            drain(request -> {
                permits.release();
                request.fail(reason.get());
            });
        }
    }
}
