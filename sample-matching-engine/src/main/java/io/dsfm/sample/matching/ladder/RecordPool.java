package io.dsfm.sample.matching.ladder;

import java.util.Arrays;

/**
 * A pool of nine-word records, addressed by handles from 1. Pages are allocated on demand and never moved or freed.
 * The most recently freed record is reused first, since it is the most likely to be in the CPU cache.
 *
 * <p>Threading: one thread.
 */
final class RecordPool {

    /**
     * The null handle. Writes to it go to record 0, which is never read. Writing to a missing neighbour is cheaper than
     * an unpredictable branch that checks for one.
     */
    static final int NONE = 0;

    static final int WORDS = 9;

    /** Word 0 of a free record is this plus the next free handle, which is far below any trader id. */
    private static final long FREE = Long.MIN_VALUE;

    private static final int PAGE_SHIFT = 12;
    private static final int PAGE_RECORDS = 1 << PAGE_SHIFT;
    private static final int PAGE_MASK = PAGE_RECORDS - 1;

    private long[][] pages = new long[0][];
    private int firstFree = NONE;
    private int nextUnused = 1;
    private int used;

    /** Allocates a record. Its contents are undefined. */
    int take() {
        used++;
        int record = firstFree;
        if (record != NONE) {
            firstFree = (int) get(record, 0);
            return record;
        }
        record = nextUnused++;
        int page = record >>> PAGE_SHIFT;
        if (page == pages.length) {
            pages = Arrays.copyOf(pages, page + 1);
            pages[page] = new long[PAGE_RECORDS * WORDS];
        }
        return record;
    }

    void free(int record) {
        set(record, 0, FREE + firstFree);
        firstFree = record;
        used--;
    }

    /** Frees all records but keeps the pages. */
    void clear() {
        firstFree = NONE;
        nextUnused = 1;
        used = 0;
    }

    /** All ones for a valid handle, 0 for {@link #NONE}. */
    static int maskOf(int handle) {
        return -handle >> 31;
    }

    int used() {
        return used;
    }

    long get(int record, int word) {
        return pages[record >>> PAGE_SHIFT][offset(record) + word];
    }

    void set(int record, int word, long value) {
        pages[record >>> PAGE_SHIFT][offset(record) + word] = value;
    }

    /** The page that holds the record, for access to several words; see {@link #offset}. */
    long[] page(int record) {
        return pages[record >>> PAGE_SHIFT];
    }

    /** The index of the record's first word in its page. */
    static int offset(int record) {
        return (record & PAGE_MASK) * WORDS;
    }
}
