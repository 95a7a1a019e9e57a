package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Feed;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.ResultPublisher;
import io.dsfm.sample.matching.domain.Side;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;

/** Records the state of the books before an input changes them, and publishes the differences as market data. */
final class FeedRecorder {

    private final SortedMap<Integer, Before> changes = new TreeMap<>();
    private int recordedLevels;

    /** Call before an order is added to, changed in or removed from its book. */
    void beforeChange(Order order) {
        if (isInFeed(order)) {
            boolean isNew = before(order.book).addLevel(order.side, order.priceTicks);
            recordedLevels += isNew ? 1 : 0;
        }
    }

    /** Like {@link #beforeChange}, but records only the top of the book once too many levels have changed. */
    void beforeUnreportedChange(Order order) {
        if (recordedLevels < Limits.MAX_LEVELS_PER_MASS_CANCEL) {
            beforeChange(order);
        } else if (isInFeed(order)) {
            before(order.book);
        }
    }

    private static boolean isInFeed(Order order) {
        return order.book.terms.feed() != Feed.NONE && !order.isWaiting();
    }

    private Before before(Book book) {
        return changes.computeIfAbsent(book.symbolId, id -> new Before(book));
    }

    void forget() {
        changes.clear();
        recordedLevels = 0;
    }

    /** Publishes the changes to all books and resets. */
    void publish(ResultPublisher results) {
        for (Before before : changes.values()) {
            if (before.book.terms.feed() == Feed.DEPTH) {
                before.publishDepth(results, Side.BUY);
                before.publishDepth(results, Side.SELL);
            }
            before.publishTop(results);
        }
        forget();
    }

    /** A book's best prices and touched levels as they were before the input. */
    private static final class Before {

        private final Book book;
        private final Answer.Level bestBid;
        private final Answer.Level bestAsk;
        private final SortedMap<Long, Answer.Level> bids = new TreeMap<>(Comparator.reverseOrder());
        private final SortedMap<Long, Answer.Level> asks = new TreeMap<>();

        Before(Book book) {
            this.book = book;
            this.bestBid = book.bids.best();
            this.bestAsk = book.asks.best();
        }

        /** Records a level, unless it has been recorded, and returns whether it is new. */
        boolean addLevel(Side side, long priceTicks) {
            return levels(side).putIfAbsent(priceTicks, book.side(side).summary(priceTicks)) == null;
        }

        private SortedMap<Long, Answer.Level> levels(Side side) {
            return side == Side.BUY ? bids : asks;
        }

        void publishDepth(ResultPublisher results, Side side) {
            for (Answer.Level before : levels(side).values()) {
                Answer.Level now = book.side(side).summary(before.priceTicks());
                if (!now.equals(before)) {
                    results.depth(book.symbolId, side, now.priceTicks(), now.lots(), (int) now.orders());
                }
            }
        }

        void publishTop(ResultPublisher results) {
            Answer.Level bid = book.bids.best();
            Answer.Level ask = book.asks.best();
            if (differs(bid, bestBid) || differs(ask, bestAsk)) {
                results.topOfBook(book.symbolId, bid.priceTicks(), bid.lots(), ask.priceTicks(), ask.lots());
            }
        }

        /** Compares price and quantity, ignoring the number of orders. */
        private static boolean differs(Answer.Level now, Answer.Level before) {
            return now.priceTicks() != before.priceTicks() || now.lots() != before.lots();
        }
    }
}
