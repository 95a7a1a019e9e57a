package io.dsfm.sample.matching.naive;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.ResultPublisher;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import io.dsfm.sample.matching.domain.UnreportedOrder;
import io.dsfm.sample.matching.domain.Venue;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Matching, settling and cancelling, as far as one input goes. */
final class NaiveMatching {

    private final NaiveState state;
    private final Venue venue;
    private final ResultPublisher publisher;
    private final long nowNanos;
    /** Makers met by all incoming orders of the input together. */
    private long met;

    private int triggered;

    /** What became of an incoming order before settling. */
    record Outcome(long filledLots, long restingLots, long cancelledLots) {}

    NaiveMatching(NaiveState state, Venue venue, ResultPublisher publisher, long nowNanos) {
        this.state = state;
        this.venue = venue;
        this.publisher = publisher;
        this.nowNanos = nowNanos;
    }

    void enter(NaiveSymbol symbol, NaiveOrder order) {
        order.arrival = ++state.placings;
        order.shownLots = order.isIceberg() && !order.isWaiting() ? Math.min(order.displayLots, order.leftLots) : 0;
        symbol.orders.add(order);
        if (order.deadlineNanos > 0) {
            publisher.scheduleTimer(order.timerId, order.deadlineNanos);
        }
    }

    void leave(NaiveSymbol symbol, NaiveOrder order) {
        symbol.orders.remove(order);
        if (order.deadlineNanos > 0) {
            publisher.cancelTimer(order.timerId);
        }
    }

    /** Of all that is left of an order that has left, or never entered. */
    void cancelWhole(NaiveOrder order, CancelReason reason) {
        publisher
                .order(order.key.clientId(), order.key.orderId(), order.symbolId, order.side)
                .cancelled(reason, order.leftLots, 0);
    }

    /** Matches an incoming order; it enters, or what is left of it is cancelled. */
    Outcome match(NaiveSymbol symbol, NaiveOrder taker, TimeInForce timeInForce) {
        long quantityLots = taker.leftLots;
        NaiveAllocation allocation = allocate(symbol, taker);
        if (timeInForce == TimeInForce.FOK && allocation.unallocatedLots > 0) {
            cancelWhole(taker, CancelReason.FILL_OR_KILL);
            return new Outcome(0, 0, quantityLots);
        }
        carryOut(symbol, taker, allocation);
        CancelReason reason = allocation.stopped;
        long filledLots = quantityLots - taker.leftLots;
        if (taker.leftLots == 0) {
            return new Outcome(filledLots, 0, 0);
        }
        if (reason == null && taker.priceTicks > 0 && timeInForce.mayRest()) {
            enter(symbol, taker);
            return new Outcome(filledLots, taker.leftLots, 0);
        }
        cancelWhole(taker, reason == null ? CancelReason.IMMEDIATE_OR_CANCEL : reason);
        return new Outcome(filledLots, 0, taker.leftLots);
    }

    private static long limitTicks(NaiveSymbol symbol, NaiveOrder taker) {
        if (taker.priceTicks > 0) {
            return taker.priceTicks;
        }
        return taker.side == Side.BUY ? symbol.terms.highestTicks() : symbol.terms.lowestTicks();
    }

    private NaiveAllocation allocate(NaiveSymbol symbol, NaiveOrder taker) {
        long limitTicks = limitTicks(symbol, taker);
        NaiveAllocation allocation = new NaiveAllocation(taker, publisher.maxFills(), venue.mergesPeaks(), nowNanos);
        allocation.allocate(symbol.resting(taker.side.opposite()).stream()
                .filter(maker -> taker.side.crosses(limitTicks, maker.priceTicks))
                .toList());
        return allocation;
    }

    private void carryOut(NaiveSymbol symbol, NaiveOrder taker, NaiveAllocation allocation) {
        for (NaiveAllocation.Visit visit : allocation.visits) {
            if (visit.dropped == null) {
                trade(symbol, taker, visit.maker, visit.lots);
                visit.maker.shownLots = visit.shownLots;
            } else {
                leave(symbol, visit.maker);
                cancelWhole(visit.maker, visit.dropped);
            }
        }
        for (NaiveAllocation.Visit visit : allocation.replenished) {
            // Before version 4, a replenishment took an arrival even if the same order went on to fill the maker.
            if (visit.maker.leftLots > 0 || !venue.mergesPeaks()) {
                visit.maker.arrival = ++state.placings;
            }
        }
        met += allocation.visits.size();
    }

    private void trade(NaiveSymbol symbol, NaiveOrder taker, NaiveOrder maker, long lots) {
        taker.fill(lots);
        maker.fill(lots);
        state.trades++;
        state.tradedLots += lots;
        symbol.onTrade(maker.priceTicks, lots);
        if (maker.leftLots == 0) {
            leave(symbol, maker);
        }
        publisher
                .maker(maker.key.clientId(), maker.key.orderId(), maker.leftLots)
                .takerLeft(taker.leftLots)
                .filled(maker.priceTicks, lots, state.trades);
    }

    /** Triggers an order that does not wait, or not any more. */
    Outcome trigger(NaiveSymbol symbol, NaiveOrder order) {
        publisher.triggered(order.key.clientId(), order.key.orderId(), order.symbolId, order.side);
        order.stopPriceTicks = 0;
        return match(symbol, order, order.priceTicks > 0 ? TimeInForce.DAY : TimeInForce.IOC);
    }

    void settle(NaiveSymbol symbol) {
        while (true) {
            NaiveOrder next = nextReached(symbol);
            if (next == null) {
                symbol.onSettled();
                return;
            }
            if (triggered == Limits.MAX_TRIGGERS_PER_INPUT || met >= publisher.maxVisitsBeforeTrigger()) {
                publisher.scheduleTimer(-symbol.symbolId, nowNanos);
                return;
            }
            triggered++;
            leave(symbol, next);
            if (next.isExpired(nowNanos)) {
                cancelWhole(next, CancelReason.EXPIRED);
            } else if (state.tradedLots > Long.MAX_VALUE - next.leftLots) {
                publisher.triggered(next.key.clientId(), next.key.orderId(), next.symbolId, next.side);
                cancelWhole(next, CancelReason.COUNTER_OVERFLOW);
            } else {
                trigger(symbol, next);
            }
        }
    }

    private static @Nullable NaiveOrder nextReached(NaiveSymbol symbol) {
        for (Side side : List.of(Side.BUY, Side.SELL)) {
            for (NaiveOrder order : symbol.waiting(side)) {
                if (symbol.isReached(side, order.stopPriceTicks)) {
                    return order;
                }
            }
        }
        return null;
    }

    /** Cancels the first of these orders, as many as one input may; gives how many. */
    long cancelFirst(List<NaiveOrder> orders, CancelReason reason) {
        List<NaiveOrder> first = orders.subList(0, Math.min(orders.size(), publisher.maxCancels()));
        for (NaiveOrder order : first) {
            NaiveSymbol symbol = state.symbols.get(order.symbolId);
            leave(Objects.requireNonNull(symbol), order);
            cancelWhole(order, reason);
        }
        return first.size();
    }

    /** Removes orders without a word, and leaves their reports to the timer. */
    void removeUnreported(List<NaiveOrder> orders) {
        for (NaiveOrder order : orders) {
            Objects.requireNonNull(state.symbols.get(order.symbolId)).orders.remove(order);
            long restedAtTicks = order.isWaiting() ? 0 : order.priceTicks;
            venue.reportLater(new UnreportedOrder(
                    order.key, restedAtTicks, order.timerId, order.leftLots, order.symbolId, order.side));
        }
        publisher.scheduleTimer(Venue.REPORTING_TIMER_ID, nowNanos);
    }

    /** One step of closing; gives how many orders were cancelled. */
    long close(NaiveSymbol symbol) {
        long cancelled = cancelFirst(symbol.canonical(), CancelReason.SYMBOL_CLOSED);
        if (!symbol.orders.isEmpty()) {
            publisher.scheduleTimer(-symbol.symbolId, nowNanos);
        }
        return cancelled;
    }
}
