package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.StateDigest;
import io.dsfm.statemachine.StateMachine;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Checks every invariant and recomputes the digest from scratch. */
final class Validation {

    private final State state;
    private final StateDigest computed = new StateDigest();
    private final Incoming order = new Incoming();
    private final Set<Long> traders = new TreeSet<>();
    private final Set<List<Long>> tradersAndSymbols = new HashSet<>();
    private long walkedOrders;
    private int walkedLevels;
    private int walkedExtensions;

    private Validation(State state) {
        this.state = state;
    }

    static void validate(StateMachine engine) {
        new Validation(((LadderMatchingEngine) engine).state).walk();
    }

    private void walk() {
        for (int i = 0; i < state.books.count(); i++) {
            Book book = state.books.at(i);
            check(i == 0 || state.books.at(i - 1).symbolId < book.symbolId, "a symbol is out of order", book.symbolId);
            check(state.books.find(book.symbolId) == book, "a symbol cannot be looked up", book.symbolId);
            check(book.digest == book.currentDigest(), "a symbol's digest is stale", book.symbolId);
            computed.addSymbol(book.currentDigest());
            for (int section = 0; section < Levels.LADDERS; section++) {
                validateLadder(book, book.ladder(section), section);
            }
            validateBest(book);
        }
        validateHoldings();
        check(walkedOrders == state.orders.count(), "order count differs from the orders in books", walkedOrders);
        check(walkedLevels == state.levels.used(), "level count differs from the levels on ladders", walkedLevels);
        check(
                walkedExtensions == state.records.extensions.used(),
                "extension count differs from the extended orders",
                walkedExtensions);
        check(computed.value(state.counters()) == state.digest(), "the digest does not match the state", 0);
    }

    /** Does not read the holdings' orders, because that sorts them, and would hide faults of unsorted lists. */
    private void validateHoldings() {
        Holdings holdings = state.orders.holdings;
        int records = traders.size();
        for (long trader : traders) {
            records += holdings.symbolIds(trader).length;
        }
        check(records == holdings.used(), "a trader without orders has holdings", holdings.used());
        check(records == traders.size() + tradersAndSymbols.size(), "a holding is missing or empty", records);
    }

    private void validateLadder(Book book, PriceLadder ladder, int section) {
        check(ladder.symbolId() == book.symbolId, "a ladder belongs to another symbol", ladder.symbolId());
        check(ladder.isWaiting() == section >= 2, "a ladder is in the wrong section", section);
        boolean hasFeed = !ladder.isWaiting() && ladder.feed() == book.terms().feed();
        check(
                hasFeed || ladder.isWaiting(),
                "a ladder has a different feed from its symbol",
                ladder.feed().code());
        validateChunks(ladder);
        long before = walkedOrders;
        for (int i = 0; i < ladder.chunkCount(); i++) {
            Chunk chunk = ladder.chunk(i);
            for (int j = 0; j < chunk.size; j++) {
                validateLevel(ladder, chunk.keys[j], chunk.levels[j]);
                walkedLevels++;
            }
        }
        check(walkedOrders - before == ladder.orderCount(), "a ladder's orders were miscounted", ladder.orderCount());
    }

    private static void validateChunks(PriceLadder ladder) {
        long lastKey = Long.MIN_VALUE;
        int lastSize = Chunk.CAPACITY;
        int bestLevel = RecordPool.NONE;
        for (int i = 0; i < ladder.chunkCount(); i++) {
            Chunk chunk = ladder.chunk(i);
            check(chunk.size > 0, "a chunk is empty", i);
            check(lastSize + chunk.size > Chunk.CAPACITY / 2, "neighbouring chunks are too small", i);
            for (int j = 0; j < chunk.size; j++) {
                check(chunk.keys[j] > lastKey, "a level is out of order", chunk.keys[j]);
                check(ladder.find(chunk.keys[j]) == chunk.levels[j], "a level cannot be looked up", chunk.keys[j]);
                check(ladder.keyBelow(chunk.keys[j]) == lastKey, "a level's neighbour is wrong", chunk.keys[j]);
                lastKey = chunk.keys[j];
                bestLevel = chunk.levels[j];
            }
            lastSize = chunk.size;
        }
        check(ladder.bestKey() == lastKey && ladder.bestLevel() == bestLevel, "the best level is wrong", lastKey);
    }

    private static void validateBest(Book book) {
        // A bid's key is its price and an ask's key is its negated price, so the keys of a crossed book sum to 0 or
        // more.
        boolean isOneSided = book.bids.bestLevel() == RecordPool.NONE || book.asks.bestLevel() == RecordPool.NONE;
        check(isOneSided || book.bids.bestKey() + book.asks.bestKey() < 0, "a book is crossed", book.symbolId);
    }

    private void validateLevel(PriceLadder ladder, long key, int level) {
        Orders orders = state.orders;
        OrderRecords records = state.records;
        long shownLots = 0;
        long count = 0;
        long lastArrival = 0;
        int before = RecordPool.NONE;
        for (int handle = state.levels.first(level); handle != RecordPool.NONE; handle = records.behind(handle)) {
            orders.load(handle, order);
            long keyTicks = ladder.isWaiting() ? order.stopPriceTicks : order.priceTicks;
            check(ladder.key(keyTicks) == key, "an order is at the wrong price", handle);
            check(order.arrival > lastArrival, "an order violates time priority", handle);
            check(order.arrival <= state.counters().placings(), "an order has an unassigned arrival number", handle);
            check(records.level(handle) == level, "an order points to the wrong level", handle);
            check(records.ladder(handle) == ladder.ordinal(), "an order points to the wrong ladder", handle);
            check(records.before(handle) == before, "a queue link is broken", handle);
            check(orders.find(order.clientId, order.orderId) == handle, "an order cannot be looked up", handle);
            traders.add(order.clientId);
            tradersAndSymbols.add(List.of(order.clientId, (long) ladder.symbolId()));
            shownLots += validateOrder(ladder, handle);
            lastArrival = order.arrival;
            count++;
            before = handle;
        }
        walkedOrders += count;
        check(count == state.levels.count(level), "a level's orders were miscounted", level);
        check(state.levels.isAt(level, ladder.ordinal(), key), "a level's record has the wrong ladder or key", level);
        check(count > 0 || state.levels.isEmptied(level), "an empty level was leaked", level);
        check(count > 0 || level != ladder.bestLevel(), "the best level has no orders", level);
        check(shownLots == state.levels.lots(level), "a level's lots were miscounted", level);
        check(before == state.levels.last(level), "a queue's end is wrong", level);
        check(state.levels.find(ladder, key) == level, "another level is found for a key", level);
    }

    /** Checks the loaded order, adds it to the recomputed digest, and returns its displayed quantity. */
    private long validateOrder(PriceLadder ladder, int handle) {
        boolean isIceberg = order.displayLots > 0 && !ladder.isWaiting();
        long max = Math.min(order.displayLots, order.leftLots);
        check(order.leftLots > 0, "an order has nothing left", handle);
        check(ladder.isWaiting() == order.stopPriceTicks > 0, "an order has the wrong stop price", handle);
        check(
                isIceberg ? order.shownLots >= 1 && order.shownLots <= max : order.shownLots == 0,
                "an iceberg order shows too much or nothing",
                handle);
        check(order.timerId > 0 == order.deadlineNanos > 0, "an order has the wrong timer", handle);
        check(
                order.timerId == 0 || state.orders.findTimer(order.timerId) == handle,
                "an order's timer cannot be looked up",
                handle);
        if ((order.stopPriceTicks | order.displayLots | order.deadlineNanos) != 0) {
            walkedExtensions++;
        }
        long identity = StateDigest.identity(
                ladder.symbolId(), ladder.side(), order.clientId, order.orderId, order.priceTicks, order.arrival);
        long extension = StateDigest.extension(
                order.flags, order.stopPriceTicks, order.displayLots, order.deadlineNanos, order.timerId);
        long filled = StateDigest.filled(order.totalFilledLots);
        long hiddenLots = isIceberg ? order.leftLots - order.shownLots : 0;
        computed.add(StateDigest.order(identity + extension + filled, order.leftLots, hiddenLots));
        long shownLots = ladder.isWaiting() ? 0 : order.leftLots - hiddenLots;
        check(shownLots == state.records.shownLots(handle), "an order has the wrong displayed quantity", handle);
        return shownLots;
    }

    private static void check(boolean condition, String broken, long value) {
        if (!condition) {
            throw new IllegalStateException(broken + ": value=" + value);
        }
    }
}
