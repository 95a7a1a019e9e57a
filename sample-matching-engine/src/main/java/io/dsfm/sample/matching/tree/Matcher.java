package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.ResultPublisher;
import io.dsfm.sample.matching.domain.SelfTrade;
import io.dsfm.sample.matching.domain.StateDigest;
import io.dsfm.sample.matching.domain.TimeInForce;
import io.dsfm.sample.matching.domain.Venue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Matches incoming orders against resting orders, and triggers stop orders. */
final class Matcher {

    private final Orders orders;
    private final StateDigest digest;
    private final ResultPublisher results;
    private final Venue venue;

    long trades;
    long tradedLots;

    private long nowNanos;
    /** The total number of makers that this input's incoming orders have filled or cancelled. */
    private int metInInput;

    private long filledLots;
    private long restingLots;

    Matcher(Orders orders, StateDigest digest, ResultPublisher results, Venue venue) {
        this.orders = orders;
        this.digest = digest;
        this.results = results;
        this.venue = venue;
    }

    void begin(long newNowNanos) {
        nowNanos = newNowNanos;
        metInInput = 0;
    }

    /** The quantity of the last incoming order that was filled. */
    long filledLots() {
        return filledLots;
    }

    /** The quantity of the last incoming order that rested in the book. */
    long restingLots() {
        return restingLots;
    }

    /** Matches an incoming order, then rests or cancels the remainder. */
    void match(Order incoming, TimeInForce timeInForce) {
        filledLots = 0;
        restingLots = 0;
        Allocation allocation = venue.mergesPeaks() ? new Allocation(incoming, nowNanos, results.maxFills()) : null;
        boolean isKilled = timeInForce == TimeInForce.FOK
                && !(allocation == null ? canFillCompletely(incoming) : allocation.isComplete());
        if (isKilled) {
            cancelRemainder(incoming, CancelReason.FILL_OR_KILL);
            return;
        }
        CancelReason stopped = allocation == null ? tradePeakByPeak(incoming) : carryOut(allocation, incoming);
        if (incoming.leftLots == 0) {
            return;
        }
        if (stopped != null) {
            cancelRemainder(incoming, stopped);
        } else if (timeInForce.mayRest()) {
            restingLots = incoming.leftLots;
            orders.enter(incoming);
        } else {
            cancelRemainder(incoming, CancelReason.IMMEDIATE_OR_CANCEL);
        }
    }

    private void cancelRemainder(Order incoming, CancelReason reason) {
        orders.publishCancelled(incoming, reason, incoming.leftLots, 0);
    }

    /** Makes the trades of an allocation, and returns the reason if a rule stopped it. */
    private @Nullable CancelReason carryOut(Allocation allocation, Order incoming) {
        List<Allocation.Visit> replenished = new ArrayList<>();
        for (Allocation.Visit visit : allocation.visits) {
            Order maker = visit.maker;
            if (visit.dropped != null) {
                orders.cancel(maker, visit.dropped);
            } else if (visit.replenishes()) {
                replenished.add(visit);
                countTrade(maker, incoming, visit.lots, maker.leftLots - visit.lots);
            } else {
                tradeWith(maker, incoming, visit.lots);
            }
        }
        replenished.sort(Comparator.comparingLong(Allocation.Visit::lastRound)); // stable, so ties keep their order
        replenished.forEach(visit -> orders.trade(visit.maker, visit.lots));
        metInInput += allocation.visits.size();
        return allocation.stopped();
    }

    /**
     * The matching of versions 2 and 3. Matches until the order is filled or no maker crosses, and returns null. If a
     * rule stops it first, returns the reason.
     */
    private @Nullable CancelReason tradePeakByPeak(Order incoming) {
        Queues makers = incoming.book.side(incoming.side.opposite());
        int met = 0;
        Order maker = makers.first();
        while (incoming.leftLots > 0
                && maker != null
                && incoming.side.crosses(incoming.limitTicks(), maker.priceTicks)) {
            if (met == results.maxFills()) {
                return CancelReason.FILL_LIMIT;
            }
            boolean isOwn = maker.key.clientId() == incoming.key.clientId();
            if (maker.isExpired(nowNanos)) {
                orders.cancel(maker, CancelReason.EXPIRED);
            } else if (isOwn && incoming.selfTrade == SelfTrade.CANCEL_NEWEST) {
                return CancelReason.SELF_TRADE;
            } else if (isOwn && incoming.selfTrade == SelfTrade.CANCEL_OLDEST) {
                orders.cancel(maker, CancelReason.SELF_TRADE);
            } else {
                tradeWith(maker, incoming, Math.min(incoming.leftLots, maker.shownLots));
            }
            met++;
            metInInput++;
            maker = makers.first();
        }
        return null;
    }

    private void tradeWith(Order maker, Order incoming, long lots) {
        orders.trade(maker, lots);
        countTrade(maker, incoming, lots, maker.leftLots);
    }

    /** Does all of a trade except changing the maker. */
    private void countTrade(Order maker, Order incoming, long lots, long makerLeftLots) {
        Book book = maker.book;
        incoming.fill(lots);
        filledLots += lots;
        trades++;
        tradedLots += lots;
        digest.removeSymbol(book.digest());
        book.traded(maker.priceTicks, lots);
        digest.addSymbol(book.digest());
        results.maker(maker.key.clientId(), maker.key.orderId(), makerLeftLots)
                .takerLeft(incoming.leftLots)
                .filled(maker.priceTicks, lots, trades);
    }

    /** Whether {@link #tradePeakByPeak} would fill the order completely. Does not change the state. */
    private boolean canFillCompletely(Order incoming) {
        long leftLots = incoming.leftLots;
        int met = 0;
        Map<Long, Level> makers = incoming.book.side(incoming.side.opposite()).levels();
        for (Map.Entry<Long, Level> level : makers.entrySet()) {
            if (!incoming.side.crosses(incoming.limitTicks(), level.getKey())) {
                return false;
            }
            Order next = level.getValue().first();
            Queue<Replenished> behind = new ArrayDeque<>();
            while (next != null || !behind.isEmpty()) {
                if (met == results.maxFills()) {
                    return false;
                }
                met++;
                Replenished again;
                if (next != null) {
                    Order maker = next;
                    next = maker.behind;
                    boolean isOwn = maker.key.clientId() == incoming.key.clientId();
                    if (maker.isExpired(nowNanos) || isOwn && incoming.selfTrade == SelfTrade.CANCEL_OLDEST) {
                        continue;
                    }
                    if (isOwn && incoming.selfTrade == SelfTrade.CANCEL_NEWEST) {
                        return false;
                    }
                    leftLots -= maker.shownLots;
                    again = new Replenished(maker.leftLots - maker.shownLots, maker.displayLots);
                } else {
                    Replenished maker = behind.remove();
                    leftLots -= maker.shownLots();
                    again = new Replenished(maker.leftLots - maker.shownLots(), maker.displayLots);
                }
                if (leftLots <= 0) {
                    return true;
                }
                if (again.leftLots > 0) {
                    behind.add(again);
                }
            }
        }
        return false;
    }

    /** A simulated iceberg order that has been requeued at the back of its level. */
    private record Replenished(long leftLots, long displayLots) {
        long shownLots() {
            return Math.min(leftLots, displayLots);
        }
    }

    /** Triggers stop orders until none is reached or the input hits a limit. */
    void settle(Book book) {
        int triggered = 0;
        for (Order next = book.nextReached(); next != null; next = book.nextReached()) {
            if (triggered == Limits.MAX_TRIGGERS_PER_INPUT || metInInput >= results.maxVisitsBeforeTrigger()) {
                results.scheduleTimer(timerId(book), nowNanos);
                return;
            }
            triggered++;
            if (next.isExpired(nowNanos)) {
                orders.cancel(next, CancelReason.EXPIRED);
            } else {
                orders.leave(next);
                trigger(next);
            }
        }
        if (!book.isSettled()) {
            digest.removeSymbol(book.digest());
            book.settled();
            digest.addSymbol(book.digest());
        }
    }

    /** The id of the timer that continues a symbol's unfinished triggering or closing. */
    static long timerId(Book book) {
        return -book.symbolId;
    }

    /** Publishes TRIGGERED for an order that is not queued, and matches it. Only a stop-limit order may rest. */
    void trigger(Order order) {
        order.stopPriceTicks = 0;
        results.triggered(order.key.clientId(), order.key.orderId(), order.book.symbolId, order.side);
        if (tradedLots > Long.MAX_VALUE - order.leftLots) {
            cancelRemainder(order, CancelReason.COUNTER_OVERFLOW);
        } else {
            match(order, order.priceTicks == 0 ? TimeInForce.IOC : TimeInForce.DAY);
        }
    }
}
