package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.race.QuarantineReason;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.atomic.SpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The queue from an instance to the release thread. It holds {@link OutcomeRun}s in position order, and the markers
 * {@link RolledBack}, {@link Replayed}, {@link FailedByGroup}, {@link Rebuilt}, {@link Contradicted} and {@link Failed}.
 *
 * <p>A run of ordinary results is queued with its first result and then grows in place. The release thread takes what
 * exists so far, so a slow input does not delay the results before it.
 *
 * <p>Threading: the instance's thread adds, and the release thread takes.
 */
public final class OutcomeQueue {

    /**
     * The instance rolled back after a truncation. The outcomes that follow are from the log as of
     * {@code epoch} or later.
     */
    public record RolledBack(long epoch) {}

    /** The instance produced a fallback while it was being rebuilt. */
    public record Replayed(Outcome fallback) {}

    /** The next outcome is the failure that the group has decided on, and not an ordinary fallback. */
    public record FailedByGroup(long position) {}

    /** The instance was rebuilt, and continues as after {@link RolledBack}. */
    public record Rebuilt(long epoch, long position, long chainDigest) {}

    /** The instance stopped, and produces nothing until it is rebuilt. */
    public record Failed(QuarantineReason reason) {}

    /** The instance stopped after an entry whose checkpoint it contradicts. Its outputs through {@code matchedSequence} were right. */
    public record Contradicted(
            EntryId entry, CheckpointMismatch mismatch, long matchedSequence, boolean wasRebuilding) {}

    /** A run whose last position so far is published in {@code through}. */
    private record Growing(ResultRun start, long from, AtomicLong through) {}

    private final int capacity;
    private final SpscAtomicArrayQueue<Object> queue;

    /** The numbers of outcomes and markers, each written by one side. */
    private final AtomicLong added = new AtomicLong();

    private final AtomicLong taken = new AtomicLong();

    /** The run that the instance added last, unless something else followed. */
    private @Nullable Growing writing;
    /** The run that the release thread removed from the queue last. It may still grow. */
    private @Nullable Growing reading;
    /** The first position of {@code reading} that has not been taken. */
    private long nextPosition;

    OutcomeQueue(int capacity) {
        this.capacity = capacity;
        queue = new SpscAtomicArrayQueue<>(capacity);
    }

    /** Adds a single outcome or a marker. Returns false if the queue is full. */
    boolean offer(Object next) {
        if (size() >= capacity || !queue.offer(next)) {
            return false;
        }
        writing = null;
        added.lazySet(added.getPlain() + 1);
        return true;
    }

    /**
     * Adds the result at {@code position} of the run that begins with {@code start}.
     *
     * @return false if the queue is full.
     */
    boolean offer(ResultRun start, long position) {
        Growing run = writing;
        if (run == null || run.start != start) {
            run = new Growing(start, position, new AtomicLong(position));
            if (!offer(run)) {
                return false;
            }
            writing = run;
            return true;
        }
        if (size() >= capacity) {
            return false;
        }
        added.lazySet(added.getPlain() + position - run.through.getPlain());
        run.through.lazySet(position);
        return true;
    }

    /** Takes the next run or marker, or returns null. */
    public @Nullable Object poll() {
        Object next = queue.peek(); // first: once something follows a run, its end is final
        if (hasResults() || next == null) {
            return takeResults();
        }
        queue.poll();
        if (next instanceof Growing run) {
            reading = run;
            nextPosition = run.from;
            return takeResults();
        }
        reading = null;
        taken.lazySet(taken.getPlain() + 1);
        return next;
    }

    private boolean hasResults() {
        return reading != null && reading.through.get() >= nextPosition;
    }

    private @Nullable ResultRun takeResults() {
        Growing run = reading;
        if (run == null || !hasResults()) {
            return null;
        }
        ResultRun results = run.start.slice(nextPosition, run.through.get());
        nextPosition += results.size();
        taken.lazySet(taken.getPlain() + results.size());
        return results;
    }

    /** Returns what {@link #poll} would take if that is a {@link Rebuilt}, otherwise null. */
    public @Nullable Rebuilt peekRebuilt() {
        return queue.peek() instanceof Rebuilt rebuilt && !hasResults() ? rebuilt : null;
    }

    /** Returns the number of outcomes and markers. */
    public int size() {
        return (int) (added.get() - taken.get());
    }

    /** Discards everything. The instance must be paused. */
    public void clear() {
        queue.clear();
        reading = null;
        taken.set(added.get());
    }
}
