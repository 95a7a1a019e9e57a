package io.dsfm.ratis.core.base.log;

/**
 * Identifies a log entry. By the Log Matching property (Raft §5.3), equal ids mean equal entries and equal prefixes.
 *
 * <p>Ids are ordered as Raft compares logs (§5.4.1): by term, then by index.
 */
public record EntryId(long term, long index) implements Comparable<EntryId> {

    /** The id before the first entry. */
    public static final EntryId NONE = new EntryId(0, 0);

    @Override
    public int compareTo(EntryId other) {
        int byTerm = Long.compare(term, other.term);
        return byTerm != 0 ? byTerm : Long.compare(index, other.index);
    }

    public static EntryId newest(EntryId one, EntryId other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
