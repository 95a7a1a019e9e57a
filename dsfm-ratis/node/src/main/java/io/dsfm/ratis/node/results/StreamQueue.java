package io.dsfm.ratis.node.results;

import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.Response;
import org.jctools.queues.atomic.SpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Carries committed results and restart markers from the release thread to the stream thread. The release thread never
 * blocks: results that do not fit are dropped, which shows up as a gap in the sequence.
 *
 * <p>Threading: one producer at a time, one consumer.
 *
 * <p>Invariants: holds at most {@link #RESULTS_MAX} results and {@link #BYTES_MAX} bytes, except that an empty queue
 * accepts a result of any size. A restart marker is never dropped or overtaken.
 */
final class StreamQueue {

    static final int RESULTS_MAX = 1 << 17;
    static final long BYTES_MAX = 64 << 20;

    /** The state was restored, and results continue after {@code sequence}. */
    record Restart(long sequence, long chainDigest) {}

    private final SpscAtomicArrayQueue<Object> queue = new SpscAtomicArrayQueue<>(RESULTS_MAX);
    /** Written by the producer. */
    private volatile long addedBytes;
    /** Written by the consumer. */
    private volatile long takenBytes;

    private @Nullable Restart waiting;

    /** Adds a result, or drops it if the queue is full. */
    void add(Outcome outcome) {
        Response answer = outcome.response();
        if (answer == null || !addWaiting()) {
            return;
        }
        long waitingBytes = addedBytes - takenBytes;
        long bytes = answer.output().length;
        if ((waitingBytes == 0 || waitingBytes + bytes <= BYTES_MAX) && queue.offer(outcome)) {
            long added = addedBytes + bytes;
            addedBytes = added;
        }
    }

    void restart(long sequence, long chainDigest) {
        waiting = new Restart(sequence, chainDigest);
        addWaiting();
    }

    /** Retries a restart marker that did not fit, and returns whether none is pending. */
    private boolean addWaiting() {
        if (waiting != null && queue.offer(waiting)) {
            waiting = null;
        }
        return waiting == null;
    }

    /** Whether the stream thread should be woken to drain the queue. */
    boolean isHalfFull() {
        return queue.size() > RESULTS_MAX / 2 || addedBytes - takenBytes > BYTES_MAX / 2;
    }

    /** Whether the consumer should return to the queue soon. */
    boolean isFilling() {
        return queue.size() > RESULTS_MAX / 8 || addedBytes - takenBytes > BYTES_MAX / 8;
    }

    /** Returns the next {@link Outcome} or {@link Restart}, or null. */
    @Nullable
    Object poll() {
        Object next = queue.poll();
        if (next instanceof Outcome outcome && outcome.response() != null) {
            long taken = takenBytes + outcome.response().output().length;
            takenBytes = taken;
        }
        return next;
    }
}
