package io.dsfm.ratis.node.instance.feed;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.support.memory.HeapShare;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the newest entries of the log.
 *
 * <p>Threading: one thread at a time.
 *
 * <p>Invariants: the slots {@code first} to {@code end - 1}, modulo the capacity, hold entries in order of index.
 */
final class RecentEntries {

    private static final int CAPACITY = 1 << 12;
    /** Smaller in a small heap; evicted entries are read from the log. */
    private static final long BYTES_MAX = Math.min(64L << 20, HeapShare.bytes() / 8);

    private final @Nullable InputBatch[] entries = new @Nullable InputBatch[CAPACITY];
    private long first;
    private long end;
    private long bytes;

    /** Adds an entry; returns the highest index evicted to make room, or 0. */
    long add(InputBatch batch) {
        long evicted = 0;
        bytes += batch.bytes().length;
        while (end - first == CAPACITY || bytes > BYTES_MAX && end > first) {
            evicted = evictOldest();
        }
        entries[slot(end++)] = batch;
        return evicted;
    }

    /** Evicts the entries up to {@code index}, inclusive; returns the highest index evicted, or 0. */
    long dropThrough(long index) {
        long evicted = 0;
        while (end > first && at(first).index() <= index) {
            evicted = evictOldest();
        }
        return evicted;
    }

    private long evictOldest() {
        InputBatch oldest = at(first);
        bytes -= oldest.bytes().length;
        entries[slot(first++)] = null;
        return oldest.index();
    }

    void truncate(long index) {
        while (end > first && at(end - 1).index() > index) {
            end--;
            bytes -= at(end).bytes().length;
            entries[slot(end)] = null;
        }
    }

    void clear() {
        truncate(-1);
    }

    /** The first entry above {@code index}, or null. */
    @Nullable
    InputBatch after(long index) {
        long low = first;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (at(middle).index() > index) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low == end ? null : at(low);
    }

    private InputBatch at(long number) {
        return Objects.requireNonNull(entries[slot(number)]);
    }

    private static int slot(long number) {
        return (int) (number & CAPACITY - 1);
    }
}
