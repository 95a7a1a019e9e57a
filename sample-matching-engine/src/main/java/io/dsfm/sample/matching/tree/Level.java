package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.Answer;
import org.jspecify.annotations.Nullable;

/**
 * A price level: a doubly linked list of orders in time priority. Never empty while it is in a book.
 *
 * <p>Invariants: {@link #shownLots} is the sum of the orders' displayed quantities.
 */
final class Level {

    final long priceTicks;
    private @Nullable Order first;
    private @Nullable Order last;
    private int count;
    private long shownLots;

    Level(long priceTicks) {
        this.priceTicks = priceTicks;
    }

    /** Appends an order that is not in any level. */
    void add(Order order) {
        Order before = last;
        if (before == null) {
            first = order;
        } else {
            before.behind = order;
        }
        order.before = before;
        order.level = this;
        last = order;
        count++;
        shownLots += order.shownLots;
    }

    void remove(Order order) {
        Order before = order.before;
        Order behind = order.behind;
        if (before == null) {
            first = behind;
        } else {
            before.behind = behind;
        }
        if (behind == null) {
            last = before;
        } else {
            behind.before = before;
        }
        order.before = null;
        order.behind = null;
        order.level = null;
        count--;
        shownLots -= order.shownLots;
    }

    /** Adjusts the displayed quantity by a signed amount. */
    void changeShown(long lots) {
        shownLots += lots;
    }

    boolean isEmpty() {
        return first == null;
    }

    @Nullable
    Order first() {
        return first;
    }

    Answer.Level summary() {
        return new Answer.Level(priceTicks, shownLots, count);
    }
}
