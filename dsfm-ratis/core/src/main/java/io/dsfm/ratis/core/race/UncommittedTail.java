package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.log.EntryId;
import java.util.function.LongUnaryOperator;

/**
 * Tracks the entries that were passed to the instances for speculative execution and are not committed yet.
 *
 * <p>Ratis does not report log truncation, so this class detects it: an entry arrives at an index already seen
 * ({@link #append}), the log no longer matches ({@link #verify}), or a different entry commits ({@link #commit}). Each
 * method returns the index to which all instances must roll back, or {@link #NOTHING}.
 *
 * <p>Only state machine entries are tracked. Other kinds of entries can replace them unnoticed, so the caller must
 * verify the log before it treats the index of such an entry as committed.
 *
 * <p>Threading: one thread at a time.
 *
 * <p>Invariants: entries are in index order, have non-decreasing terms, and are above the commit index, which never
 * decreases.
 *
 * <p>Failure: truncation below the commit index violates Raft's guarantee. It throws, and the node must stop.
 */
public class UncommittedTail {

    /** Returned instead of an index when no rollback is needed. */
    public static final long NOTHING = -1;
    /** Stands for the term at an index where the log has no entry. */
    public static final long NO_TERM = -1;

    private long[] terms = new long[64];
    private long[] indices = new long[64];
    /** The running number of the oldest entry; its array slot is this number modulo the array length. */
    private long first;

    private long end;
    private EntryId committed = EntryId.NONE;

    /** Resets the tail after all instances were restored to the committed {@code entry}. */
    public void restart(EntryId entry) {
        first = end;
        committed = entry;
    }

    /**
     * Adds an appended entry. The instances must roll back to the returned index before they execute it.
     *
     * @param entry must be above the commit index
     * @param termAt returns the log's term at a lower index, or {@link #NO_TERM}; called only when the term changes
     * @return the rollback index, or {@link #NOTHING}
     */
    public long append(EntryId entry, LongUnaryOperator termAt) {
        if (entry.index() <= committed.index()) {
            throw new IllegalStateException(
                    "the log was truncated below the commit index: entry=" + entry + ", committed=" + committed);
        }
        long kept = end;
        // Drop entries that the new one overwrites, and entries with a higher term, which cannot precede it.
        while (kept > first && (index(kept - 1) >= entry.index() || term(kept - 1) > entry.term())) {
            kept--;
        }
        // If the previous entry has the same term, both come from one leader and no truncation lies between them.
        if (kept > first && term(kept - 1) != entry.term()) {
            kept = held(kept, termAt);
        }
        long rollbackIndex = truncate(kept);
        push(entry);
        return rollbackIndex;
    }

    /**
     * Compares the tail with the log, which may have been truncated and refilled with entries that are not for the
     * state machine and so never reached {@link #append}.
     *
     * @param termAt returns the log's term at an uncommitted index, or {@link #NO_TERM}
     * @return the rollback index, or {@link #NOTHING}
     */
    public long verify(LongUnaryOperator termAt) {
        return truncate(held(end, termAt));
    }

    /**
     * Commits the next entry. If it differs from the oldest tracked entry, the whole tail is rolled back, and the
     * caller must append, execute and commit the entry again.
     *
     * @return the rollback index, or {@link #NOTHING}
     */
    public long commit(EntryId entry) {
        if (entry.index() <= committed.index()) {
            throw new IllegalStateException(
                    "entries must be committed in order: entry=" + entry + ", committed=" + committed);
        }
        if (end == first) {
            throw new IllegalStateException(
                    "a committed entry was never appended: entry=" + entry + ", committed=" + committed);
        }
        if (index(first) != entry.index() || term(first) != entry.term()) {
            return truncate(first);
        }
        first++;
        committed = entry;
        return NOTHING;
    }

    /** Returns the newest tracked entry, or the last committed entry if the tail is empty. */
    public EntryId newest() {
        return end == first ? committed : new EntryId(term(end - 1), index(end - 1));
    }

    public EntryId committed() {
        return committed;
    }

    /** Whether the entry is already tracked or committed. */
    public boolean holds(EntryId entry) {
        if (entry.index() <= committed.index()) {
            return true;
        }
        // Usually the entry is new. After a restart, however, the tail is the whole log since the last snapshot.
        if (end == first || index(end - 1) < entry.index()) {
            return false;
        }
        long low = first;
        long high = end - 1;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (index(middle) < entry.index()) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return index(low) == entry.index() && term(low) == entry.term();
    }

    /** Returns the indices of the tracked entries in order. */
    public long[] uncommittedIndices() {
        long[] uncommitted = new long[size()];
        for (int i = 0; i < uncommitted.length; i++) {
            uncommitted[i] = index(first + i);
        }
        return uncommitted;
    }

    public int size() {
        return (int) (end - first);
    }

    /** Returns the end of the prefix before {@code limit} that is still in the log, relying on Log Matching. */
    long held(long limit, LongUnaryOperator termAt) {
        long kept = limit;
        while (kept > first && termAt.applyAsLong(index(kept - 1)) != term(kept - 1)) {
            kept--;
        }
        return kept;
    }

    private long truncate(long kept) {
        if (kept == end) {
            return NOTHING;
        }
        end = kept;
        return newest().index();
    }

    private void push(EntryId entry) {
        if (end - first == terms.length) {
            grow();
        }
        int slot = slot(end);
        terms[slot] = entry.term();
        indices[slot] = entry.index();
        end++;
    }

    private void grow() {
        long[] oldTerms = terms;
        long[] oldIndices = indices;
        terms = new long[oldTerms.length * 2];
        indices = new long[terms.length];
        for (long i = first; i < end; i++) {
            int from = (int) (i & oldTerms.length - 1);
            terms[slot(i)] = oldTerms[from];
            indices[slot(i)] = oldIndices[from];
        }
    }

    private long term(long i) {
        return terms[slot(i)];
    }

    private long index(long i) {
        return indices[slot(i)];
    }

    private int slot(long i) {
        return (int) (i & terms.length - 1);
    }
}
