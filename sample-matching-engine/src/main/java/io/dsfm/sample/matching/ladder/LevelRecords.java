package io.dsfm.sample.matching.ladder;

import java.util.Arrays;

/**
 * A pool of price level records, addressed by handles from 1. A record has four words, so two fit in a cache line.
 * Pages are allocated on demand and never moved or freed.
 *
 * <p>Invariants: the ladder of a free record is -1.
 *
 * <p>Threading: one thread.
 */
class LevelRecords {

    private static final int WORDS_SHIFT = 2;
    private static final int PAGE_SHIFT = 12;
    private static final int PAGE_RECORDS = 1 << PAGE_SHIFT;
    private static final int PAGE_MASK = PAGE_RECORDS - 1;

    /* The words of a record. */
    private static final int LOTS = 0;
    /** The ladder in the upper half, {@link #DEFERRED} and the order count in the lower. */
    private static final int LADDER_COUNT = 1;
    /** The first order in the upper half, the last in the lower. */
    private static final int ENDS = 2;
    /** The level's key; in a free record, the next free handle. */
    private static final int KEY = 3;

    private static final long FREE = -1L << 32;
    private static final long DEFERRED = 1L << 31;
    private static final int COUNT_MASK = Integer.MAX_VALUE;
    private static final long EMPTY_QUEUE = 0;

    private long[][] pages = new long[0][];
    private int firstFree = RecordPool.NONE;
    private int nextUnused = 1;
    private int used;

    /** Allocates a record for an empty level. */
    int take(int ladder, long key) {
        used++;
        int level = firstFree;
        if (level == RecordPool.NONE) {
            level = nextUnused++;
            int page = level >>> PAGE_SHIFT;
            if (page == pages.length) {
                pages = Arrays.copyOf(pages, page + 1);
                pages[page] = new long[PAGE_RECORDS << WORDS_SHIFT];
            }
        } else {
            firstFree = (int) page(level)[offset(level) + KEY];
        }
        long[] page = page(level);
        int offset = offset(level);
        page[offset + LOTS] = 0;
        page[offset + LADDER_COUNT] = (long) ladder << 32;
        page[offset + ENDS] = EMPTY_QUEUE;
        page[offset + KEY] = key;
        return level;
    }

    void free(int level) {
        long[] page = page(level);
        int offset = offset(level);
        page[offset + LADDER_COUNT] = FREE;
        page[offset + KEY] = firstFree;
        firstFree = level;
        used--;
    }

    /** Frees all records but keeps the pages. */
    void clear() {
        firstFree = RecordPool.NONE;
        nextUnused = 1;
        used = 0;
    }

    int used() {
        return used;
    }

    /**
     * Whether the record holds this ladder's level with this key. The handle must date from after the last
     * {@link #clear}.
     */
    boolean isAt(int level, int ladder, long key) {
        long[] page = page(level);
        int offset = offset(level);
        return page[offset + KEY] == key && OrderRecords.upper(page[offset + LADDER_COUNT]) == ladder;
    }

    int ladderOf(int level) {
        return OrderRecords.upper(page(level)[offset(level) + LADDER_COUNT]);
    }

    /** Whether the level is on a ladder but has no orders. */
    boolean isEmpty(int level) {
        long ladderAndCount = page(level)[offset(level) + LADDER_COUNT];
        return (ladderAndCount & COUNT_MASK) == 0 && ladderAndCount != FREE;
    }

    /** Whether {@link Levels} has noted that it must remove the level later if it is empty then. */
    boolean isDeferred(int level) {
        return (page(level)[offset(level) + LADDER_COUNT] & DEFERRED) != 0;
    }

    void defer(int level) {
        page(level)[offset(level) + LADDER_COUNT] |= DEFERRED;
    }

    void endDeferral(int level) {
        page(level)[offset(level) + LADDER_COUNT] &= ~DEFERRED;
    }

    long key(int level) {
        return page(level)[offset(level) + KEY];
    }

    long lots(int level) {
        return page(level)[offset(level) + LOTS];
    }

    int count(int level) {
        return (int) page(level)[offset(level) + LADDER_COUNT] & COUNT_MASK;
    }

    int first(int level) {
        return OrderRecords.upper(page(level)[offset(level) + ENDS]);
    }

    int last(int level) {
        return (int) page(level)[offset(level) + ENDS];
    }

    /**
     * Accounts for an order that displays {@code lots}, inserted between two neighbours that may be
     * {@link RecordPool#NONE}.
     */
    void join(int level, int before, int order, int behind, long lots) {
        ends(level, before, order, order, behind);
        change(level, lots, 1);
    }

    /** Like {@link #join}, at the back of the queue. */
    void append(int level, int order, long lots) {
        long[] page = page(level);
        int offset = offset(level);
        long ends = page[offset + ENDS];
        page[offset + ENDS] = OrderRecords.pair(ends == EMPTY_QUEUE ? order : OrderRecords.upper(ends), order);
        change(level, lots, 1);
    }

    /**
     * Accounts for the removal of an order that displayed {@code lots} and had the given neighbours. If the level becomes
     * empty, the caller must then call {@link Levels#emptied}.
     */
    void leave(int level, int before, int behind, long lots) {
        ends(level, before, behind, before, behind);
        change(level, -lots, -1);
    }

    /**
     * Sets the queue's head to {@code first} if there is no previous order, and its tail to {@code last} if there is no
     * next order.
     */
    private void ends(int level, int before, int first, int last, int behind) {
        long[] page = page(level);
        int ends = offset(level) + ENDS;
        // Branch-free, because the presence of neighbours is unpredictable.
        long isKept = OrderRecords.pair(RecordPool.maskOf(before), RecordPool.maskOf(behind));
        page[ends] = page[ends] & isKept | OrderRecords.pair(first, last) & ~isKept;
    }

    void change(int level, long lots, int orders) {
        long[] page = page(level);
        int offset = offset(level);
        page[offset + LOTS] += lots;
        // The count is never negative, so it cannot borrow from the bits above it.
        page[offset + LADDER_COUNT] += orders;
    }

    private long[] page(int level) {
        return pages[level >>> PAGE_SHIFT];
    }

    private static int offset(int level) {
        return (level & PAGE_MASK) << WORDS_SHIFT;
    }
}
