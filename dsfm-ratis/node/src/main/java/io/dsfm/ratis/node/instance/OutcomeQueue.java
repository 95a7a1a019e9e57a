package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.QuarantineReason;
import org.jctools.queues.atomic.SpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The queue from an instance to the release thread. It holds {@link Outcome}s in position order, and the markers
 * {@link RolledBack}, {@link Rebuilt} and {@link Failed}.
 *
 * <p>Threading: the instance's thread adds, and the release thread takes.
 */
public final class OutcomeQueue {

    /**
     * The instance rolled back to {@code position} after a truncation. The outcomes that follow are from the log as of
     * {@code epoch} or later.
     */
    public record RolledBack(long epoch, long position) {}

    /** The instance was rebuilt, and continues as after {@link RolledBack}. */
    public record Rebuilt(long epoch, long position, long chainDigest) {}

    /** The instance stopped, and produces nothing until it is rebuilt. */
    public record Failed(QuarantineReason reason) {}

    private final SpscAtomicArrayQueue<Object> queue;

    OutcomeQueue(int capacity) {
        queue = new SpscAtomicArrayQueue<>(capacity);
    }

    /** Returns false if the queue is full. */
    boolean offer(Object next) {
        return queue.offer(next);
    }

    /** Takes the next outcome or marker, or returns null. */
    public @Nullable Object poll() {
        return queue.poll();
    }

    public int size() {
        return queue.size();
    }

    /** Discards everything. The instance must be paused. */
    public void clear() {
        queue.clear();
    }
}
