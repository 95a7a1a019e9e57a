package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.QuarantineReason;
import org.jctools.queues.atomic.SpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The queue from an instance to the release thread. It holds {@link Outcome}s in position order, and the markers
 * {@link RolledBack}, {@link Replayed}, {@link Rebuilt} and {@link Failed}.
 *
 * <p>Threading: the instance's thread adds, and the release thread takes.
 */
public final class OutcomeQueue {

    /**
     * The instance rolled back to {@code position} after a truncation. The outcomes that follow are from the log as of
     * {@code epoch} or later.
     */
    public record RolledBack(long epoch, long position) {}

    /** The instance produced a fallback while it was being rebuilt. */
    public record Replayed(Outcome fallback) {}

    /** The instance was rebuilt, and continues as after {@link RolledBack}. */
    public record Rebuilt(long epoch, long position, long chainDigest) {}

    /** The instance stopped, and produces nothing until it is rebuilt. */
    public record Failed(QuarantineReason reason) {}

    private final SpscAtomicArrayQueue<Object> queue;
    private final UndecidedFallbacks fallbacks = new UndecidedFallbacks();

    OutcomeQueue(int capacity) {
        queue = new SpscAtomicArrayQueue<>(capacity);
    }

    /** Returns false if the queue is full. */
    boolean offer(Object next) {
        return queue.offer(next);
    }

    /** Takes the next outcome or marker, or returns null. */
    public @Nullable Object poll() {
        Object next = queue.poll();
        if (next instanceof Outcome outcome) {
            if (outcome.isFallback()) {
                fallbacks.onTaken();
            }
        } else if (next instanceof RolledBack rolledBack) {
            fallbacks.onUndone(rolledBack.position());
        } else if (next instanceof Rebuilt) {
            fallbacks.onUndone(0);
        }
        return next;
    }

    /** Returns what {@link #poll} would take. */
    public @Nullable Object peek() {
        return queue.peek();
    }

    /** Returns the fallbacks that have entered this queue. The instance adds each one there first. */
    public UndecidedFallbacks fallbacks() {
        return fallbacks;
    }

    public int size() {
        return queue.size();
    }

    /** Discards everything. The instance must be paused. */
    public void clear() {
        queue.clear();
        fallbacks.onCleared();
    }
}
