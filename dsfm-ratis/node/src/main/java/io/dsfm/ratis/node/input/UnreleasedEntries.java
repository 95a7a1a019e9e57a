package io.dsfm.ratis.node.input;

import io.dsfm.ratis.core.EntryId;
import java.util.ArrayDeque;

/**
 * The entries that this leader has appended and whose results are not released yet. The input path stops appending
 * while there are too many.
 *
 * <p>Threading: one thread at a time; any thread may call {@link #mayHaveRoom}.
 */
final class UnreleasedEntries {

    private final ArrayDeque<EntryId> awaited = new ArrayDeque<>();

    private final int limit;
    /** The entry whose release makes room, if the last addition reached the limit; otherwise 0. */
    private volatile long blockingIndex;

    UnreleasedEntries(int limit) {
        this.limit = limit;
    }

    /** Adds an appended entry. Within a term, entries must be added in index order. */
    void add(EntryId entry) {
        awaited.add(entry);
        blockingIndex = awaited.size() < limit ? 0 : awaited.element().index();
    }

    /**
     * Whether releasing up to {@code throughIndex} may have made room. A caller that races with {@link #add} can miss
     * the room, but the adding thread then finds it when it counts again.
     */
    boolean mayHaveRoom(long throughIndex) {
        return throughIndex >= blockingIndex;
    }

    /**
     * Drops released entries and those of other terms, and counts the rest.
     *
     * @param throughIndex results are released up to this index, inclusive
     */
    int count(long term, long throughIndex) {
        for (EntryId oldest = awaited.peek();
                oldest != null && (oldest.term() != term || oldest.index() <= throughIndex);
                oldest = awaited.peek()) {
            awaited.poll();
        }
        return awaited.size();
    }
}
