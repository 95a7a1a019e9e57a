package io.dsfm.sample.matching.ladder;

import static io.dsfm.sample.matching.ladder.OrderRecords.BEFORE;
import static io.dsfm.sample.matching.ladder.OrderRecords.BEHIND;
import static io.dsfm.sample.matching.ladder.OrderRecords.PLACE;

import io.dsfm.sample.matching.domain.StateDigest;

/**
 * Links orders into and out of the queues of their price levels, and updates the digest.
 *
 * <p>Threading: one thread.
 */
record Queues(OrderRecords records, Levels levels, StateDigest digest) {

    /** Links an order between the neighbours stored in its record. */
    void join(PriceLadder ladder, int order, long[] page, int offset) {
        int before = (int) page[offset + BEFORE];
        int behind = (int) page[offset + BEHIND];
        records.behind(before, order);
        records.before(behind, order);
        levels.join((int) page[offset + PLACE], before, order, behind, records.shownLots(page, offset));
        ladder.countOrders(1);
        digest.add(records.digest(page, offset));
    }

    /** Like {@link #join}, at the back of the queue. */
    void append(PriceLadder ladder, int order, long[] page, int offset) {
        records.behind((int) page[offset + BEFORE], order);
        levels.append((int) page[offset + PLACE], order, records.shownLots(page, offset));
        ladder.countOrders(1);
        digest.add(records.digest(page, offset));
    }

    /** Unlinks an order, and reports its level as emptied if no orders remain. */
    void leave(PriceLadder ladder, long[] page, int offset) {
        digest.remove(records.digest(page, offset));
        ladder.countOrders(-1);
        int level = (int) page[offset + PLACE];
        int before = (int) page[offset + BEFORE];
        int behind = (int) page[offset + BEHIND];
        records.behind(before, behind);
        records.before(behind, before);
        levels.leave(level, before, behind, records.shownLots(page, offset));
        if (OrderRecords.isAlone(page, offset)) {
            levels.emptied(ladder, level);
        }
    }

    /** A fast path of {@link #leave}, for the first order at the best level if it has no extension. */
    void leaveFirst(PriceLadder ladder, long[] page, int offset) {
        long leftLots = (int) page[offset + OrderRecords.LOTS];
        digest.remove(StateDigest.order(page[offset + OrderRecords.IDENTITY], leftLots));
        ladder.countOrders(-1);
        int level = ladder.bestLevel();
        int behind = (int) page[offset + BEHIND];
        if (behind == RecordPool.NONE) {
            levels.removeBest(ladder);
        } else {
            records.before(behind, RecordPool.NONE);
            levels.leave(level, RecordPool.NONE, behind, leftLots);
        }
    }

    /** Changes an order's remaining, displayed and filled quantities in place. */
    void change(long[] page, int offset, long leftLots, long shownLots, long filledLots) {
        long shownBefore = records.shownLots(page, offset);
        digest.remove(records.digest(page, offset));
        records.lots(page, offset, leftLots, shownLots);
        OrderRecords.filledLots(page, offset, filledLots);
        digest.add(records.digest(page, offset));
        levels.change((int) page[offset + PLACE], records.shownLots(page, offset) - shownBefore, 0);
    }
}
