package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.node.instance.Progress;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * The clients' entries in this leader's log whose results are not chosen yet. The release policy says which instances
 * that takes, so one that it can do without never counts. Every successor must execute these entries before it can lead.
 *
 * <p>Threading: any thread.
 */
final class Backlog {

    /** No entry follows this many unexecuted calls. They outlast any gap between two entries. */
    static final int UNEXECUTED_CALLS_MAX = 128;

    /** If no result is chosen for this long, another entry may follow: a repair may need it, and no load is piling up. */
    static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The time for threads to pass an entry on, which says nothing about its calls. */
    private static final long HANDOVER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** After this long without work, the cost of earlier calls says little about the next. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long UNEXECUTED = Long.MAX_VALUE;

    private static final class Entry {
        final long index;
        final int calls;
        final long appendedNanos;
        long lastSequence = UNEXECUTED;

        Entry(long index, int calls, long appendedNanos) {
            this.index = index;
            this.calls = calls;
            this.appendedNanos = appendedNanos;
        }
    }

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private final Capacity capacity = new Capacity();
    private final int entriesMax;

    private long term;
    private int unexecutedCalls;
    private long executedSequence;
    private long chosenSequence;
    private long chosenNanos;
    private long appendedNanos;
    private long waitedNanos;

    Backlog(int entriesMax) {
        this.entriesMax = entriesMax;
    }

    synchronized void add(long index, int calls, long nowNanos) {
        entries.add(new Entry(index, calls, nowNanos));
        unexecutedCalls += calls;
        appendedNanos = nowNanos;
    }

    /** Drops the entries of another term, which may have been truncated. */
    synchronized void onTerm(long current) {
        if (current != term) {
            term = current;
            entries.clear();
            unexecutedCalls = 0;
        }
    }

    /**
     * Takes the progress of the most advanced instance, and the last chosen result.
     *
     * @param baseNanos what an entry takes without a queue, which is no cost of its calls
     */
    synchronized void onProgress(Progress reached, long chosen, long baseNanos, long nowNanos) {
        if (chosen > chosenSequence) {
            if (!entries.isEmpty()) {
                long sinceDueNanos = nowNanos - entries.element().appendedNanos - baseNanos - HANDOVER_NANOS;
                long busyNanos = Math.min(sinceDueNanos, nowNanos - chosenNanos);
                capacity.onResults(chosen - chosenSequence, Math.max(0, busyNanos));
            }
            chosenNanos = nowNanos;
        }
        chosenSequence = chosen;
        executedSequence = reached.sequence();
        if (!entries.isEmpty()) {
            dropChosen(reached, nowNanos);
        }
    }

    private void dropChosen(Progress reached, long nowNanos) {
        for (Entry entry : entries) {
            if (entry.lastSequence == UNEXECUTED && entry.index <= reached.index()) {
                entry.lastSequence = reached.sequence();
                unexecutedCalls -= entry.calls;
            }
        }
        // A rollback or a revocation may have taken the entry's last sequence back.
        while (!entries.isEmpty() && isChosen(entries.element())) {
            waitedNanos = nowNanos - entries.remove().appendedNanos;
        }
    }

    private boolean isChosen(Entry entry) {
        return entry.lastSequence != UNEXECUTED && Math.min(entry.lastSequence, executedSequence) <= chosenSequence;
    }

    /** Whether the next entry with clients' inputs must wait. */
    synchronized boolean isFull(long nowNanos) {
        boolean isStuck = nowNanos - chosenNanos >= STUCK_NANOS && nowNanos - appendedNanos >= STUCK_NANOS;
        return (entries.size() >= entriesMax || unexecutedCalls >= UNEXECUTED_CALLS_MAX) && !isStuck;
    }

    /** The calls without a chosen result. Results of an entry that is still being executed may already be chosen. */
    synchronized long calls() {
        return entries.isEmpty() ? 0 : Math.max(0, unexecutedCalls + executedSequence - chosenSequence);
    }

    synchronized long sinceResultNanos(long nowNanos) {
        return Math.max(0, nowNanos - chosenNanos);
    }

    /** How long the last entry has waited for its results. */
    synchronized long waitedNanos() {
        return waitedNanos;
    }

    /** See {@link Capacity#nanosPerResult}. */
    synchronized double nanosPerCall(long nowNanos) {
        if (entries.isEmpty() && nowNanos - chosenNanos >= IDLE_NANOS) {
            capacity.forget();
        }
        return capacity.nanosPerResult();
    }
}
