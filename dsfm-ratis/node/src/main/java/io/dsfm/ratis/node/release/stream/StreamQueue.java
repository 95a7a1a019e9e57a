package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.core.base.outcome.OutcomeRun;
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
    // Written by the producer.
    private volatile long addedResults;
    private volatile long addedBytes;
    // Written by the consumer.
    private volatile long takenResults;
    private volatile long takenBytes;

    private @Nullable Restart waiting;

    /** Adds results, or drops them if the queue is full. */
    void add(OutcomeRun run) {
        long results = addedResults + run.size();
        long bytes = addedBytes + run.outputBytes();
        boolean hasRoom =
                results - takenResults <= RESULTS_MAX && (addedBytes == takenBytes || bytes - takenBytes <= BYTES_MAX);
        if (addWaiting() && hasRoom && queue.offer(run)) {
            addedResults = results;
            addedBytes = bytes;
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
        return addedResults - takenResults > RESULTS_MAX / 2 || addedBytes - takenBytes > BYTES_MAX / 2;
    }

    /** Whether the consumer should return to the queue soon. */
    boolean isFilling() {
        return addedResults - takenResults > RESULTS_MAX / 8 || addedBytes - takenBytes > BYTES_MAX / 8;
    }

    /** Returns the next {@link OutcomeRun} or {@link Restart}, or null. */
    @Nullable
    Object poll() {
        Object next = queue.poll();
        if (next instanceof OutcomeRun run) {
            long results = takenResults + run.size();
            long bytes = takenBytes + run.outputBytes();
            takenResults = results;
            takenBytes = bytes;
        }
        return next;
    }
}
