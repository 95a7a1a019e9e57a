package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.Side;
import java.util.Arrays;

/**
 * All ladders and their price levels. A level is identified by its record handle.
 *
 * <p>Invariants: every level on a ladder has orders, except that the {@value #MAX_EMPTIED} most recently emptied
 * levels may remain. The best level of a ladder always has orders.
 *
 * <p>Threading: one thread.
 */
final class Levels extends LevelRecords {

    /** The number of ladders per symbol: bids, asks, buy stops, sell stops. */
    static final int LADDERS = 4;

    /** The maximum number of empty levels retained. */
    static final int MAX_EMPTIED = 256;

    private final LevelCache cache = new LevelCache(this);
    private PriceLadder[] ladders = new PriceLadder[4 * LADDERS];
    private int ladderCount;
    private final Chunk.Pool chunks = new Chunk.Pool();

    /**
     * A ring of recently emptied levels whose removal is deferred. If an order soon arrives at one of them, this saves
     * a removal and an insertion, both of which have unpredictable branches. A level that is in the ring does not enter
     * it again, so that a few busy levels do not push out each other and the rest.
     */
    private final int[] emptied = new int[MAX_EMPTIED];

    private int nextEmptied;

    @Override
    void clear() {
        while (ladderCount > 0) {
            ladders[--ladderCount].clear();
        }
        super.clear();
        cache.clear();
        Arrays.fill(emptied, RecordPool.NONE);
    }

    /** Adds a symbol's ladders and returns the ordinal of the first. */
    int addLadders(int symbolId) {
        int first = ladderCount;
        addLadder(symbolId, Side.BUY, false);
        addLadder(symbolId, Side.SELL, false);
        addLadder(symbolId, Side.BUY, true);
        addLadder(symbolId, Side.SELL, true);
        return first;
    }

    private void addLadder(int symbolId, Side side, boolean isWaiting) {
        if (ladderCount == ladders.length) {
            ladders = Arrays.copyOf(ladders, ladderCount * 2);
        }
        ladders[ladderCount] = new PriceLadder(ladderCount, symbolId, side, isWaiting, chunks);
        ladderCount++;
    }

    void undoLadders() {
        ladderCount -= LADDERS;
    }

    PriceLadder ladder(int ordinal) {
        return ladders[ordinal];
    }

    /** The level of a ladder with the given key, or {@link RecordPool#NONE}. */
    int find(PriceLadder ladder, long key) {
        if (key >= ladder.bestKey()) {
            return key == ladder.bestKey() ? ladder.bestLevel() : RecordPool.NONE;
        }
        int level = cache.find(ladder.ordinal(), key);
        if (level == RecordPool.NONE) {
            level = ladder.find(key);
            if (level != RecordPool.NONE) {
                cache.put(ladder.ordinal(), key, level);
            }
        }
        return level;
    }

    int findOrAdd(PriceLadder ladder, long key) {
        int level = find(ladder, key);
        return level == RecordPool.NONE ? add(ladder, key) : level;
    }

    int add(PriceLadder ladder, long key) {
        int level = take(ladder.ordinal(), key);
        ladder.insert(key, level);
        cache.put(ladder.ordinal(), key, level);
        return level;
    }

    /**
     * Handles a level that became empty. It is removed now if it is the best, or else after at most
     * {@value #MAX_EMPTIED} more.
     */
    void emptied(PriceLadder ladder, int level) {
        if (level == ladder.bestLevel()) {
            removeBest(ladder);
            return;
        }
        if (isDeferred(level)) {
            return;
        }
        int oldest = emptied[nextEmptied];
        emptied[nextEmptied] = level;
        nextEmptied = nextEmptied + 1 & MAX_EMPTIED - 1;
        if (oldest != level && oldest != RecordPool.NONE) {
            evict(oldest);
        }
        defer(level);
    }

    /** Handles a level that left the ring. It may have orders again, or its record may have been freed or reused. */
    private void evict(int level) {
        if (isEmpty(level)) {
            ladder(ladderOf(level)).remove(key(level));
            free(level);
        } else {
            endDeferral(level);
        }
    }

    /** Whether the level's removal is deferred; for validation. */
    boolean isEmptied(int level) {
        return Arrays.stream(emptied).anyMatch(other -> other == level);
    }

    /** Removes the best level of a ladder, and any empty levels that would become the best. */
    void removeBest(PriceLadder ladder) {
        do {
            int level = ladder.bestLevel();
            ladder.removeBest();
            free(level);
        } while (ladder.bestLevel() != RecordPool.NONE && count(ladder.bestLevel()) == 0);
    }
}
