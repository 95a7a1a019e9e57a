package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.SelfTrade;
import org.agrona.collections.IntArrayList;

/**
 * Works out what an incoming order gets from each maker, without changing the state. The first pass through a price
 * level takes the displayed quantities. Each further round takes one peak from every iceberg order that is left, and
 * the number of rounds is found by a binary search.
 *
 * <p>Threading: one thread.
 */
final class Allocation {

    private final OrderRecords records;
    private final Levels levels;

    /** The makers that have hidden quantity, of the level that was passed last. */
    private final IntArrayList icebergs = new IntArrayList();

    private long hiddenLots;
    private long unallocatedLots;
    private int visited;
    private long fullRounds;

    Allocation(State state) {
        records = state.records;
        levels = state.levels;
    }

    /** Whether the order can be filled completely by makers whose keys are at least {@code limitKey}. */
    boolean canFillCompletely(Incoming incoming, PriceLadder makers, long limitKey, long nowNanos) {
        unallocatedLots = incoming.leftLots;
        visited = 0;
        for (long key = makers.bestKey(); key >= limitKey && unallocatedLots > 0; key = makers.keyBelow(key)) {
            if (!tryPass(incoming, makers.find(key), nowNanos)) {
                break;
            }
            unallocatedLots -= Math.min(unallocatedLots, hiddenLots);
        }
        return unallocatedLots == 0;
    }

    /**
     * Allocates a level for {@link #takeHiddenLots}. Returns false if the order stops within the first pass, and so gets no
     * hidden quantity.
     */
    boolean tryAllocate(Incoming incoming, int level, int visitedBefore, long nowNanos) {
        unallocatedLots = incoming.leftLots;
        visited = visitedBefore;
        if (!tryPass(incoming, level, nowNanos) || unallocatedLots == 0) {
            return false;
        }
        fullRounds = hiddenLots <= unallocatedLots ? Limits.MAX_QUANTITY_LOTS : coveredRounds();
        unallocatedLots -= lotsIn(fullRounds);
        return true;
    }

    /** The rounds after the first pass in which every remaining iceberg order gives a whole peak. */
    long fullRounds() {
        return fullRounds;
    }

    /** The hidden quantity that a maker gives. Call it once for each maker that trades, in the order of the queue. */
    long takeHiddenLots(int maker) {
        long lots = lotsIn(fullRounds, maker);
        long lastRoundLots = Math.min(unallocatedLots, lotsIn(fullRounds + 1, maker) - lots);
        unallocatedLots -= lastRoundLots;
        return lots + lastRoundLots;
    }

    /** Allocates the displayed quantities of a level, and returns whether the order got past its last maker. */
    private boolean tryPass(Incoming incoming, int level, long nowNanos) {
        icebergs.clear();
        hiddenLots = 0;
        for (int maker = levels.first(level); maker != RecordPool.NONE; maker = records.behind(maker)) {
            if (unallocatedLots == 0 || visited == Limits.MAX_VISITS_PER_ORDER) {
                return false;
            }
            visited++;
            if (records.isExpired(maker, nowNanos)) {
                continue;
            }
            if (!records.isSelfTrade(maker, incoming)) {
                allocateShown(maker);
            } else if (incoming.selfTrade() == SelfTrade.CANCEL_NEWEST) {
                return false;
            }
        }
        return true;
    }

    private void allocateShown(int maker) {
        unallocatedLots -= Math.min(unallocatedLots, records.shownLots(maker));
        long lots = records.hiddenLots(maker);
        if (lots > 0) {
            icebergs.addInt(maker);
            hiddenLots += lots;
        }
    }

    /** The most rounds that the unallocated quantity covers, given that it does not cover all hidden quantity. */
    private long coveredRounds() {
        long low = 0;
        long high = unallocatedLots;
        while (low < high) {
            long middle = low + high + 1 >>> 1;
            if (lotsIn(middle) <= unallocatedLots) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private long lotsIn(long rounds) {
        long lots = 0;
        for (int i = 0; i < icebergs.size(); i++) {
            lots += lotsIn(rounds, icebergs.getInt(i));
        }
        return lots;
    }

    private long lotsIn(long rounds, int maker) {
        return Math.min(records.hiddenLots(maker), rounds * records.extra(maker, OrderRecords.DISPLAY_LOTS));
    }
}
