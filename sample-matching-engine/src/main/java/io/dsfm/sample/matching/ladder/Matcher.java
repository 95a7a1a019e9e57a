package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.ResultPublisher;
import io.dsfm.sample.matching.domain.SelfTrade;
import org.agrona.collections.IntArrayList;

/**
 * Matches an incoming order against the book, then rests or cancels the remainder.
 *
 * <p>Threading: one thread.
 */
final class Matcher {

    private final State state;
    private final ResultPublisher results;
    private final Effects effects;
    private final Allocation allocation;
    private final PeakwiseFillOrKill peakwiseFillOrKill;
    /** The iceberg orders that outlast the rounds at a level, in the order of the queue. */
    private final IntArrayList replenished = new IntArrayList();

    private long nowNanos;
    private int metInInput;

    Matcher(State state, ResultPublisher results, Effects effects) {
        this.state = state;
        this.results = results;
        this.effects = effects;
        allocation = new Allocation(state);
        peakwiseFillOrKill = new PeakwiseFillOrKill(state, results);
    }

    void begin(long now) {
        nowNanos = now;
        metInInput = 0;
    }

    /** The total number of makers that this input's incoming orders have filled or cancelled. */
    int metInInput() {
        return metInInput;
    }

    /** Matches an order whose ACCEPTED, REPLACED or TRIGGERED event has been published. */
    void match(Book book, Incoming incoming) {
        PriceLadder makers = book.makers(incoming.side());
        long limitTicks = incoming.priceTicks;
        if (limitTicks == 0) {
            limitTicks = switch (incoming.side()) {
                case BUY -> book.terms().highestTicks();
                case SELL -> book.terms().lowestTicks();
            };
        }
        long limitKey = makers.key(limitTicks);
        if (incoming.isFillOrKill && !canFillCompletely(incoming, makers, limitKey)) {
            effects.cancelRemainder(incoming, book.symbolId, CancelReason.FILL_OR_KILL);
            return;
        }
        trade(book, incoming, makers, limitKey);
        if (incoming.leftLots > 0) {
            if (incoming.mayRest) {
                effects.enter(book.ladder(incoming.side()), incoming);
            } else {
                effects.cancelRemainder(incoming, book.symbolId, CancelReason.IMMEDIATE_OR_CANCEL);
            }
        }
    }

    /** Whether a limit order at this price would cross the best of the given makers. */
    static boolean wouldTrade(PriceLadder makers, long priceTicks) {
        return makers.bestLevel() != RecordPool.NONE && makers.bestKey() >= makers.key(priceTicks);
    }

    private boolean canFillCompletely(Incoming incoming, PriceLadder makers, long limitKey) {
        return state.venue.mergesPeaks()
                ? allocation.canFillCompletely(incoming, makers, limitKey, nowNanos)
                : peakwiseFillOrKill.canFillCompletely(incoming, makers, limitKey, nowNanos);
    }

    /**
     * Trades with one maker after the other, for its displayed quantity. Only a level at which the order gets to hidden
     * quantity needs an allocation. Versions 2 and 3 have none, and visit a replenished order again instead.
     */
    private void trade(Book book, Incoming incoming, PriceLadder makers, long limitKey) {
        int met = 0;
        boolean mayReachHidden = state.venue.mergesPeaks();
        while (incoming.leftLots > 0 && makers.bestLevel() != RecordPool.NONE && makers.bestKey() >= limitKey) {
            if (met == results.maxFills()) {
                effects.cancelRemainder(incoming, book.symbolId, CancelReason.FILL_LIMIT);
                break;
            }
            int level = makers.bestLevel();
            int maker = state.levels.first(level);
            if (mayReachHidden && state.records.hiddenLots(maker) > 0) {
                mayReachHidden = allocation.tryAllocate(incoming, level, met, nowNanos);
                if (mayReachHidden) {
                    met += state.levels.count(level);
                    tradeInRounds(book, incoming, makers);
                    continue;
                }
            }
            if (state.records.isExpired(maker, nowNanos)) {
                effects.cancelWhole(maker, CancelReason.EXPIRED);
            } else if (!state.records.isSelfTrade(maker, incoming)) {
                tradeShown(book, incoming, makers, maker);
            } else if (incoming.selfTrade() == SelfTrade.CANCEL_OLDEST) {
                effects.cancelWhole(maker, CancelReason.SELF_TRADE);
            } else {
                effects.cancelRemainder(incoming, book.symbolId, CancelReason.SELF_TRADE);
                break;
            }
            met++;
        }
        metInInput += met;
        if (incoming.filledLots > 0) {
            state.afterChange(book);
        }
    }

    /** Trades with the first maker of the best level, for at most its displayed quantity. */
    private void tradeShown(Book book, Incoming incoming, PriceLadder makers, int maker) {
        long[] page = state.records.orders.page(maker);
        int offset = RecordPool.offset(maker);
        long priceTicks = makers.priceTicks(makers.bestKey());
        long shownLots = state.records.shownLots(page, offset);
        long lots = Math.min(incoming.leftLots, shownLots);
        long leftLots = (int) page[offset + OrderRecords.LOTS] - lots;
        results.maker(page[offset + OrderRecords.CLIENT_ID], page[offset + OrderRecords.ORDER_ID], leftLots);
        if (leftLots == 0 && !OrderRecords.isExtended(page, offset)) {
            state.orders.removeFirst(makers, maker);
        } else if (leftLots == 0) {
            effects.leave(maker);
        } else if (lots < shownLots) {
            state.orders.fill(maker, lots, shownLots - lots);
        } else {
            state.orders.fill(maker, lots, Math.min(state.records.extra(maker, OrderRecords.DISPLAY_LOTS), leftLots));
            state.orders.requeue(maker, state.nextArrival());
        }
        finishTrade(book, incoming, priceTicks, lots);
    }

    /** Carries out the allocation of the best level, which visits all of its makers. */
    private void tradeInRounds(Book book, Incoming incoming, PriceLadder makers) {
        long priceTicks = makers.priceTicks(makers.bestKey());
        replenished.clear();
        int inLastRound = 0;
        int maker = state.levels.first(makers.bestLevel());
        while (maker != RecordPool.NONE) {
            int behind = state.records.behind(maker);
            if (state.records.isExpired(maker, nowNanos)) {
                effects.cancelWhole(maker, CancelReason.EXPIRED);
            } else if (state.records.isSelfTrade(maker, incoming)) {
                effects.cancelWhole(maker, CancelReason.SELF_TRADE);
            } else {
                long lastRound = tradeAllocated(book, incoming, maker, priceTicks);
                inLastRound += lastRound > allocation.fullRounds() ? 1 : 0;
            }
            maker = behind;
        }
        // The partial round replenished the orders at the front once more, which puts them behind the others.
        for (int i = 0; i < replenished.size(); i++) {
            state.orders.requeue(replenished.getInt((inLastRound + i) % replenished.size()), state.nextArrival());
        }
    }

    /** Returns the round in which the maker was last replenished, or 0 if it is filled. It keeps its place for now. */
    private long tradeAllocated(Book book, Incoming incoming, int maker, long priceTicks) {
        OrderRecords records = state.records;
        long hiddenLots = allocation.takeHiddenLots(maker);
        long lots = records.shownLots(maker) + hiddenLots;
        long leftLots = records.leftLots(maker) - lots;
        results.maker(records.get(maker, OrderRecords.CLIENT_ID), records.get(maker, OrderRecords.ORDER_ID), leftLots);
        long lastRound = 0;
        if (leftLots == 0) {
            effects.leave(maker);
        } else {
            long displayLots = records.extra(maker, OrderRecords.DISPLAY_LOTS);
            state.orders.fill(maker, lots, Math.min(displayLots - hiddenLots % displayLots, leftLots));
            replenished.addInt(maker);
            lastRound = hiddenLots / displayLots;
        }
        finishTrade(book, incoming, priceTicks, lots);
        return lastRound;
    }

    /** Counts and publishes a trade whose maker has been updated and named to the publisher. */
    private void finishTrade(Book book, Incoming incoming, long priceTicks, long lots) {
        state.beforeChange(book);
        book.traded(priceTicks, lots);
        incoming.fill(lots);
        results.takerLeft(incoming.leftLots).filled(priceTicks, lots, state.nextTrade(lots));
    }
}
