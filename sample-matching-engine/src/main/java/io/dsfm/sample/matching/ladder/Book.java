package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.Feed;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.StateDigest;
import io.dsfm.sample.matching.domain.Statistics;
import io.dsfm.sample.matching.domain.SymbolState;
import io.dsfm.sample.matching.domain.SymbolTerms;

/**
 * One symbol's price ladders, trading parameters and trade statistics.
 *
 * <p>Threading: one thread.
 */
final class Book {

    /** The number of words that {@link #save} writes. */
    static final int WORDS = 13;

    final int symbolId;
    final String name;
    final PriceLadder bids;
    final PriceLadder asks;
    final PriceLadder waitingBuys;
    final PriceLadder waitingSells;

    /** The four ladders in canonical order. */
    private final PriceLadder[] ladders;

    private final long identity;
    private SymbolTerms terms = SymbolTerms.INITIAL;
    private long firstTicks;
    private long lastTicks;
    private long highTicks;
    private long lowTicks;
    private long trades;
    private long tradedLots;
    private long touchedLowTicks;
    private long touchedHighTicks;

    /** The journal epoch in which this book was last saved. */
    long savedEpoch;
    /** This symbol's contribution to the state digest. */
    long digest;

    /** Creates a book on four consecutive ladders, starting at {@code firstLadder}. */
    Book(int symbolId, String name, Levels levels, int firstLadder) {
        this.symbolId = symbolId;
        this.name = name;
        bids = levels.ladder(firstLadder);
        asks = levels.ladder(firstLadder + 1);
        waitingBuys = levels.ladder(firstLadder + 2);
        waitingSells = levels.ladder(firstLadder + 3);
        ladders = new PriceLadder[] {bids, asks, waitingBuys, waitingSells};
        identity = StateDigest.symbolIdentity(symbolId, name);
        digest = currentDigest();
    }

    /** The ladder of a side's resting orders. An array lookup avoids an unpredictable branch on the side. */
    PriceLadder ladder(Side side) {
        return ladders[side.code() - 1];
    }

    /** The ladder of the opposite side's resting orders. */
    PriceLadder makers(Side side) {
        return ladders[2 - side.code()];
    }

    /** The ladder of a side's stop orders. */
    PriceLadder waiting(Side side) {
        return ladders[side.code() + 1];
    }

    /** The ladder at an index in canonical order, below {@link Levels#LADDERS}. */
    PriceLadder ladder(int section) {
        return ladders[section];
    }

    boolean hasOrders() {
        return bids.orderCount() + asks.orderCount() + waitingBuys.orderCount() + waitingSells.orderCount() > 0;
    }

    SymbolTerms terms() {
        return terms;
    }

    SymbolState state() {
        return terms.state();
    }

    void terms(SymbolTerms next) {
        terms = next;
        bids.feed(next.feed());
        asks.feed(next.feed());
    }

    Statistics statistics() {
        return new Statistics(
                firstTicks, lastTicks, highTicks, lowTicks, trades, tradedLots, touchedLowTicks, touchedHighTicks);
    }

    void statistics(Statistics given) {
        firstTicks = given.firstTicks();
        lastTicks = given.lastTicks();
        highTicks = given.highTicks();
        lowTicks = given.lowTicks();
        trades = given.trades();
        tradedLots = given.tradedLots();
        touchedLowTicks = given.touchedLowTicks();
        touchedHighTicks = given.touchedHighTicks();
    }

    void traded(long priceTicks, long lots) {
        if (trades == 0) {
            firstTicks = priceTicks;
            highTicks = priceTicks;
            lowTicks = priceTicks;
            touchedLowTicks = priceTicks;
            touchedHighTicks = priceTicks;
        }
        lastTicks = priceTicks;
        highTicks = Math.max(highTicks, priceTicks);
        lowTicks = Math.min(lowTicks, priceTicks);
        touchedLowTicks = Math.min(touchedLowTicks, priceTicks);
        touchedHighTicks = Math.max(touchedHighTicks, priceTicks);
        trades++;
        tradedLots += lots;
    }

    /** Whether the touched range is wider than the last trade price. */
    boolean hasRange() {
        return touchedLowTicks != touchedHighTicks || touchedLowTicks != lastTicks;
    }

    /** Resets the touched range to the last trade price. */
    void closeRange() {
        touchedLowTicks = lastTicks;
        touchedHighTicks = lastTicks;
    }

    boolean isReached(Side side, long stopPriceTicks) {
        return side == Side.BUY
                ? stopPriceTicks <= touchedHighTicks
                : stopPriceTicks >= touchedLowTicks && touchedLowTicks > 0;
    }

    long currentDigest() {
        long statistics = StateDigest.statistics(
                firstTicks, lastTicks, highTicks, lowTicks, trades, tradedLots, touchedLowTicks, touchedHighTicks);
        return StateDigest.symbol(identity, StateDigest.terms(terms), statistics);
    }

    /** Copies the terms and statistics into {@code words}, for the journal. */
    void save(long[] words) {
        words[0] = terms.state().code();
        words[1] = terms.feed().code();
        words[2] = terms.stepTicks();
        words[3] = terms.lowestTicks();
        words[4] = terms.highestTicks();
        words[5] = firstTicks;
        words[6] = lastTicks;
        words[7] = highTicks;
        words[8] = lowTicks;
        words[9] = trades;
        words[10] = tradedLots;
        words[11] = touchedLowTicks;
        words[12] = touchedHighTicks;
    }

    /** Restores what {@link #save} wrote; allocates. */
    void load(long[] words) {
        SymbolState state = SymbolState.ofCode((int) words[0]);
        Feed feed = Feed.ofCode((int) words[1]);
        if (state == null || feed == null) {
            throw new IllegalStateException("invalid saved symbol terms: state=" + words[0] + ", feed=" + words[1]);
        }
        terms(new SymbolTerms(state, feed, (int) words[2], words[3], words[4]));
        statistics(new Statistics(words[5], words[6], words[7], words[8], words[9], words[10], words[11], words[12]));
    }
}
