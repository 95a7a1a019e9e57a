package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.StateDigest;
import io.dsfm.sample.matching.domain.Statistics;
import io.dsfm.sample.matching.domain.SymbolState;
import io.dsfm.sample.matching.domain.SymbolTerms;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One symbol's terms, statistics, resting orders and stop orders. The book is never crossed between inputs. */
final class Book {

    final int symbolId;
    final String name;
    final Queues bids = new Queues(Comparator.reverseOrder());
    final Queues asks = new Queues(Comparator.naturalOrder());
    final Queues waitingBuys = new Queues(Comparator.naturalOrder());
    final Queues waitingSells = new Queues(Comparator.reverseOrder());
    private final long identity;

    SymbolTerms terms;
    Statistics statistics;

    Book(int symbolId, String name, SymbolTerms terms, Statistics statistics) {
        this.symbolId = symbolId;
        this.name = name;
        this.terms = terms;
        this.statistics = statistics;
        this.identity = StateDigest.symbolIdentity(symbolId, name);
    }

    boolean isOpen() {
        return terms.state() == SymbolState.OPEN;
    }

    /** The resting orders of a side. */
    Queues side(Side side) {
        return side == Side.BUY ? bids : asks;
    }

    Queues queues(Order order) {
        if (order.isWaiting()) {
            return order.side == Side.BUY ? waitingBuys : waitingSells;
        }
        return side(order.side);
    }

    List<Queues> inCanonicalOrder() {
        return List.of(bids, asks, waitingBuys, waitingSells);
    }

    int orders() {
        return bids.orders() + asks.orders() + waitingOrders();
    }

    int waitingOrders() {
        return waitingBuys.orders() + waitingSells.orders();
    }

    /** Up to {@code max} orders, in canonical order. */
    List<Order> inOrder(int max) {
        List<Order> inOrder = new ArrayList<>();
        for (Queues queues : inCanonicalOrder()) {
            inOrder.addAll(queues.inOrder(max - inOrder.size()));
        }
        return inOrder;
    }

    void traded(long priceTicks, long lots) {
        Statistics s = statistics;
        boolean isFirst = s.trades() == 0;
        statistics = new Statistics(
                isFirst ? priceTicks : s.firstTicks(),
                priceTicks,
                Math.max(s.highTicks(), priceTicks),
                isFirst ? priceTicks : Math.min(s.lowTicks(), priceTicks),
                s.trades() + 1,
                s.tradedLots() + lots,
                isFirst ? priceTicks : Math.min(s.touchedLowTicks(), priceTicks),
                Math.max(s.touchedHighTicks(), priceTicks));
    }

    boolean isReached(Order order) {
        if (order.side == Side.BUY) {
            return order.stopPriceTicks <= statistics.touchedHighTicks();
        }
        return statistics.trades() > 0 && order.stopPriceTicks >= statistics.touchedLowTicks();
    }

    /** The next stop order to trigger, or null if none has been reached. */
    @Nullable
    Order nextReached() {
        Order buy = waitingBuys.first();
        if (buy != null && isReached(buy)) {
            return buy;
        }
        Order sell = waitingSells.first();
        return sell != null && isReached(sell) ? sell : null;
    }

    /** Whether the touched range is just the last trade price. */
    boolean isSettled() {
        Statistics s = statistics;
        return s.touchedLowTicks() == s.lastTicks() && s.touchedHighTicks() == s.lastTicks();
    }

    /** Resets the touched range to the last trade price, after all reached stop orders have been triggered. */
    void settled() {
        Statistics s = statistics;
        statistics = new Statistics(
                s.firstTicks(),
                s.lastTicks(),
                s.highTicks(),
                s.lowTicks(),
                s.trades(),
                s.tradedLots(),
                s.lastTicks(),
                s.lastTicks());
    }

    long digest() {
        return StateDigest.symbol(identity, StateDigest.terms(terms), StateDigest.statistics(statistics));
    }
}
