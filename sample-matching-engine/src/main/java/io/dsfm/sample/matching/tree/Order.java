package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderFlags;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.OrderType;
import io.dsfm.sample.matching.domain.SelfTrade;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.StateDigest;
import io.dsfm.sample.matching.domain.UnreportedOrder;
import org.jspecify.annotations.Nullable;

/**
 * An incoming order, a resting order or a waiting stop order.
 *
 * <p>Invariants: an open order has a positive remaining quantity. A resting order displays all of it, or at least part
 * of it if it is an iceberg. A waiting order has a stop price and displays nothing.
 */
final class Order {

    final OrderKey key;
    final Book book;
    final Side side;
    /** {@link NewOrder#NO_PRICE} for a market or stop market order. */
    final long priceTicks;

    final SelfTrade selfTrade;
    final boolean isPostOnly;
    final long displayLots;
    final long deadlineNanos;
    /** The id of the expiry timer, or 0. */
    final long timerId;

    /** {@link NewOrder#NO_PRICE} unless this is an untriggered stop order. */
    long stopPriceTicks;
    /** The order's time priority, assigned each time it joins the back of a queue. */
    long arrival;

    long leftLots;
    long shownLots;
    /** {@link Answer.OpenOrder#UNKNOWN_LOTS} if the order was accepted before version 4. */
    long filledLots = Answer.OpenOrder.UNKNOWN_LOTS;

    /** The order's level and its neighbours in the queue, maintained by {@link Level}. */
    @Nullable
    Level level;

    @Nullable
    Order before;

    @Nullable
    Order behind;

    Order(OrderKey key, Book book, NewOrder terms, long number) {
        this(
                key,
                book,
                terms.side(),
                terms.priceTicks(),
                OrderFlags.of(terms.selfTrade(), terms.type() == OrderType.POST_ONLY),
                terms.displayLots(),
                terms.deadlineNanos(),
                terms.deadlineNanos() == NewOrder.NO_DEADLINE ? 0 : number);
        stopPriceTicks = terms.stopPriceTicks();
        leftLots = terms.quantityLots();
    }

    Order(
            OrderKey key,
            Book book,
            Side side,
            long priceTicks,
            int flags,
            long displayLots,
            long deadlineNanos,
            long timerId) {
        this.key = key;
        this.book = book;
        this.side = side;
        this.priceTicks = priceTicks;
        this.selfTrade = OrderFlags.selfTrade(flags);
        this.isPostOnly = OrderFlags.isPostOnly(flags);
        this.displayLots = displayLots;
        this.deadlineNanos = deadlineNanos;
        this.timerId = timerId;
    }

    Order replacement(long newPriceTicks, long quantityLots) {
        Order order = new Order(key, book, side, newPriceTicks, flags(), displayLots, deadlineNanos, timerId);
        order.leftLots = quantityLots;
        order.filledLots = filledLots;
        return order;
    }

    boolean isWaiting() {
        return stopPriceTicks != NewOrder.NO_PRICE;
    }

    boolean knowsFilled() {
        return filledLots != Answer.OpenOrder.UNKNOWN_LOTS;
    }

    boolean hasDeadline() {
        return deadlineNanos != NewOrder.NO_DEADLINE;
    }

    boolean isExpired(long nowNanos) {
        return hasDeadline() && deadlineNanos <= nowNanos;
    }

    int flags() {
        return OrderFlags.of(selfTrade, isPostOnly);
    }

    /** The worst price at which the order may trade. For a market order, this is the edge of the price band. */
    long limitTicks() {
        if (priceTicks != NewOrder.NO_PRICE) {
            return priceTicks;
        }
        return side == Side.BUY ? book.terms.highestTicks() : book.terms.lowestTicks();
    }

    /** Refreshes the displayed quantity, up to the peak size. */
    void show() {
        shownLots = displayLots == NewOrder.DISPLAY_ALL ? leftLots : Math.min(displayLots, leftLots);
    }

    /** Counts a trade. It does not change the displayed quantity. */
    void fill(long lots) {
        leftLots -= lots;
        if (knowsFilled()) {
            filledLots += lots;
        }
    }

    /** Reduces the quantity without a trade, hidden quantity first. */
    void reduce(long lots) {
        leftLots -= lots;
        shownLots = Math.min(shownLots, leftLots);
    }

    UnreportedOrder unreported() {
        long restedTicks = isWaiting() ? NewOrder.NO_PRICE : priceTicks;
        return new UnreportedOrder(key, restedTicks, timerId, leftLots, book.symbolId, side);
    }

    long digest() {
        long identity = StateDigest.identity(book.symbolId, side, key.clientId(), key.orderId(), priceTicks, arrival);
        long extension = StateDigest.extension(flags(), stopPriceTicks, displayLots, deadlineNanos, timerId);
        long hiddenLots = isWaiting() ? 0 : leftLots - shownLots;
        return StateDigest.order(identity + extension + StateDigest.filled(filledLots), leftLots, hiddenLots);
    }
}
