package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.StateDigest;

/**
 * The operations on open orders. Each one updates the order's record, its level's queue, the indexes and the digest,
 * and writes to the journal.
 *
 * <p>Invariants: an order is in the indexes, its level's queue and the digest, or in none of them.
 *
 * <p>Threading: one thread.
 */
final class Orders {

    private final OrderRecords records;
    private final OrderIndex index;
    /** Extensions by timer id, which serves as both parts of the key. */
    private final OrderIndex timers;

    final Holdings holdings;

    private final Incoming moved = new Incoming();
    private final Levels levels;
    private final Queues queues;
    private final Changes changes;
    private final Journal journal;

    Orders(OrderRecords records, Levels levels, Changes changes, StateDigest digest, Journal journal) {
        this.records = records;
        this.levels = levels;
        this.changes = changes;
        this.journal = journal;
        index = new OrderIndex(records.orders, OrderRecords.CLIENT_ID, OrderRecords.ORDER_ID);
        timers = new OrderIndex(records.extensions, OrderRecords.TIMER_ID, OrderRecords.TIMER_ID);
        holdings = new Holdings(records, index);
        queues = new Queues(records, levels, digest);
    }

    /** Removes all orders and ladders. */
    void clear() {
        records.clear();
        index.clear();
        timers.clear();
        holdings.clear();
        levels.clear();
    }

    int count() {
        return records.orders.used();
    }

    /** The order with this key, or {@link RecordPool#NONE}. */
    int find(long clientId, long orderId) {
        // A query or an operator can name any id, even one that marks a free record.
        return clientId < -Limits.MAX_TRADERS
                ? RecordPool.NONE
                : index.find(OrderIndex.hash(clientId, orderId), clientId, orderId);
    }

    /** The order with this positive timer id, or {@link RecordPool#NONE}. */
    int findTimer(long timerId) {
        int extension = timers.find(OrderIndex.hash(timerId, timerId), timerId, timerId);
        return extension == RecordPool.NONE
                ? RecordPool.NONE
                : (int) records.extensions.get(extension, OrderRecords.OWNER);
    }

    PriceLadder ladderOf(int order) {
        return levels.ladder(records.ladder(order));
    }

    void load(int order, Incoming into) {
        records.load(order, into);
        PriceLadder ladder = ladderOf(order);
        into.side(ladder.side());
        if (!ladder.isWaiting()) {
            into.priceTicks = ladder.priceTicks(levels.key(records.level(order)));
        }
    }

    /** Adds an order to the back of the queue at its price or stop price. Its id must be unused. */
    void add(PriceLadder ladder, Incoming incoming) {
        long key = keyOf(ladder, incoming);
        int level = levels.find(ladder, key);
        changes.before(ladder, key, level);
        if (level == RecordPool.NONE) {
            level = levels.add(ladder, key);
        }
        int order = records.take(incoming);
        long[] page = records.orders.page(order);
        int offset = RecordPool.offset(order);
        records.place(page, offset, ladder, level, levels.last(level), incoming);
        queues.append(ladder, order, page, offset);
        addToIndexes(ladder, order, page, offset);
        journal.added(order);
    }

    private static long keyOf(PriceLadder ladder, Incoming incoming) {
        return ladder.key(ladder.isWaiting() ? incoming.stopPriceTicks : incoming.priceTicks);
    }

    void remove(int order) {
        long[] page = records.orders.page(order);
        int offset = RecordPool.offset(order);
        PriceLadder ladder = beforeChange(page, offset);
        journal.removed(order, levels.key((int) page[offset + OrderRecords.PLACE]), page, offset, records.extensions);
        leave(ladder, order, page, offset);
    }

    /** Like {@link #remove}, but the market data of this input may cover only the top of the book. */
    void removeUnreported(int order) {
        long[] page = records.orders.page(order);
        int offset = RecordPool.offset(order);
        PriceLadder ladder = ladderOf(order);
        int level = records.level(order);
        changes.beforeUnreported(ladder, levels.key(level), level);
        journal.removed(order, levels.key(level), page, offset, records.extensions);
        leave(ladder, order, page, offset);
    }

    /** A fast path of {@link #remove}, for the first order at the best level if it has no extension. */
    void removeFirst(PriceLadder ladder, int order) {
        long[] page = records.orders.page(order);
        int offset = RecordPool.offset(order);
        changes.before(ladder, ladder.bestKey(), ladder.bestLevel());
        journal.removed(order, ladder.bestKey(), page, offset, records.extensions);
        index.removeLater(hash(page, offset), order);
        holdings.remove(order);
        queues.leaveFirst(ladder, page, offset);
        records.orders.free(order);
    }

    /**
     * Changes an order's remaining quantity, which must stay positive, and its displayed quantity. It keeps its
     * priority.
     */
    void change(int order, long leftLots, long shownLots) {
        change(order, leftLots, shownLots, records.filledLots(order));
    }

    /** Like {@link #change}, for a maker that has traded {@code lots}. */
    void fill(int order, long lots, long shownLots) {
        change(order, records.leftLots(order) - lots, shownLots, Incoming.plus(records.filledLots(order), lots));
    }

    private void change(int order, long leftLots, long shownLots, long filledLots) {
        beforeChange(records.orders.page(order), RecordPool.offset(order));
        journal.changed(order, records.leftLots(order), records.icebergShownLots(order), records.filledLots(order));
        changeLots(order, leftLots, shownLots, filledLots);
    }

    /**
     * Requeues a resting order with the price, quantity and arrival number in {@code incoming}, into which it was
     * loaded.
     */
    void move(int order, Incoming incoming) {
        long[] page = records.orders.page(order);
        int offset = RecordPool.offset(order);
        PriceLadder ladder = beforeChange(page, offset);
        int place = (int) page[offset + OrderRecords.PLACE];
        long keyBefore = levels.key(place);
        journal.moved(order, keyBefore, page, offset, records.extensions);
        // Look up the new level before unlinking, so that the cache misses on the two levels overlap.
        long key = keyOf(ladder, incoming);
        int level = levels.find(ladder, key);
        changes.before(ladder, key, level);
        // Emptying the old level can evict an earlier emptied level, which may be the one just found.
        boolean isEmptied = OrderRecords.isAlone(page, offset);
        queues.leave(ladder, page, offset);
        if (level == RecordPool.NONE) {
            level = levels.add(ladder, key);
        } else if (isEmptied) {
            level = levels.findOrAdd(ladder, key);
        }
        long deltaTicks = incoming.priceTicks - ladder.priceTicks(keyBefore);
        records.move(page, offset, level, levels.last(level), deltaTicks, incoming);
        queues.append(ladder, order, page, offset);
    }

    /** Moves a replenished iceberg order to the back of its queue. */
    void requeue(int order, long arrival) {
        load(order, moved);
        moved.arrival = arrival;
        move(order, moved);
    }

    void undoAddition(int order) {
        leave(ladderOf(order), order, records.orders.page(order), RecordPool.offset(order));
    }

    /** Sets the quantities without journaling. Used by {@link #change} and to undo it. */
    void changeLots(int order, long leftLots, long shownLots, long filledLots) {
        queues.change(records.orders.page(order), RecordPool.offset(order), leftLots, shownLots, filledLots);
    }

    /**
     * Undoes the last {@link #remove}. All later steps have already been undone, so the pools return the same handles
     * and the order's neighbours are unchanged.
     *
     * @param words the saved record, followed by its extension if it had one
     * @param key the key of the order's level
     */
    void undoRemoval(int order, long[] words, long key) {
        requireSame(order, records.orders.take());
        if (OrderRecords.isExtended(words, 0)) {
            requireSame(OrderRecords.upper(words[OrderRecords.PLACE]), records.extensions.take());
        }
        PriceLadder ladder = restore(order, words, key);
        long[] page = records.orders.page(order);
        int offset = RecordPool.offset(order);
        queues.join(ladder, order, page, offset);
        addToIndexes(ladder, order, page, offset);
    }

    /** Undoes the last {@link #move}; the parameters are those of {@link #undoRemoval}. */
    void undoMove(int order, long[] words, long key) {
        long[] page = records.orders.page(order);
        int offset = RecordPool.offset(order);
        queues.leave(ladderOf(order), page, offset);
        queues.join(restore(order, words, key), order, page, offset);
    }

    /** Restores a saved record and extension, recreates the level if it was removed, and returns the ladder. */
    private PriceLadder restore(int order, long[] words, long key) {
        long[] page = records.orders.page(order);
        int offset = RecordPool.offset(order);
        System.arraycopy(words, 0, page, offset, RecordPool.WORDS);
        if (OrderRecords.isExtended(page, offset)) {
            int extension = OrderRecords.upper(page[offset + OrderRecords.PLACE]);
            long[] extensions = records.extensions.page(extension);
            System.arraycopy(words, RecordPool.WORDS, extensions, RecordPool.offset(extension), RecordPool.WORDS);
        }
        PriceLadder ladder = levels.ladder(OrderRecords.ladder(page, offset));
        // The level may have a different handle by now.
        int level = levels.findOrAdd(ladder, key);
        page[offset + OrderRecords.PLACE] =
                OrderRecords.pair(OrderRecords.upper(page[offset + OrderRecords.PLACE]), level);
        return ladder;
    }

    private static void requireSame(int expected, int actual) {
        if (expected != actual) {
            throw new IllegalStateException(
                    "rollback failed: expected record=" + expected + ", actual record=" + actual);
        }
    }

    /**
     * Records the level's state for market data and returns the order's ladder. Call it before changing a queued order.
     */
    private PriceLadder beforeChange(long[] page, int offset) {
        PriceLadder ladder = levels.ladder(OrderRecords.ladder(page, offset));
        int level = (int) page[offset + OrderRecords.PLACE];
        changes.before(ladder, levels.key(level), level);
        return ladder;
    }

    private void addToIndexes(PriceLadder ladder, int order, long[] page, int offset) {
        index.add(hash(page, offset), order);
        holdings.add(
                order, page[offset + OrderRecords.CLIENT_ID], ladder.symbolId(), page[offset + OrderRecords.ORDER_ID]);
        if (OrderRecords.isExtended(page, offset)) {
            int extension = OrderRecords.upper(page[offset + OrderRecords.PLACE]);
            long timerId = records.extensions.get(extension, OrderRecords.TIMER_ID);
            if (timerId > 0) {
                timers.add(OrderIndex.hash(timerId, timerId), extension);
            }
        }
    }

    /** Removes an order from its queue and the indexes, and frees its records. */
    private void leave(PriceLadder ladder, int order, long[] page, int offset) {
        queues.leave(ladder, page, offset);
        index.remove(hash(page, offset), order);
        holdings.remove(order);
        if (OrderRecords.isExtended(page, offset)) {
            int extension = OrderRecords.upper(page[offset + OrderRecords.PLACE]);
            long timerId = records.extensions.get(extension, OrderRecords.TIMER_ID);
            if (timerId > 0) {
                timers.remove(OrderIndex.hash(timerId, timerId), extension);
            }
        }
        records.free(order);
    }

    private static long hash(long[] page, int offset) {
        return OrderIndex.hash(page[offset + OrderRecords.CLIENT_ID], page[offset + OrderRecords.ORDER_ID]);
    }
}
