package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.BookView;
import io.dsfm.sample.matching.domain.Feed;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.Report;
import io.dsfm.sample.matching.domain.Side;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers queries, and lets the venue read the books. Not on the hot path, so it allocates. */
record Queries(State state) implements BookView {

    Answer answer(Query query) {
        if (query instanceof Query.Depth depth) {
            Book book = state.books.find(depth.symbolId());
            return book == null
                    ? new Answer.Rejected(query.queryCode(), RejectCode.UNKNOWN_SYMBOL)
                    : new Answer.Depth(
                            book.symbolId, levels(book.bids, depth.levels()), levels(book.asks, depth.levels()));
        }
        if (query instanceof Query.Order order) {
            return order(query, order.key());
        }
        if (query instanceof Query.Report report) {
            Book book = state.books.find(report.symbolId());
            return book == null ? new Answer.Rejected(query.queryCode(), RejectCode.UNKNOWN_SYMBOL) : report(book);
        }
        if (query instanceof Query.Garbled garbled) {
            return new Answer.Rejected(garbled.queryCode(), garbled.code());
        }
        return state.counters();
    }

    private Answer order(Query query, OrderKey key) {
        int handle = state.orders.find(key.clientId(), key.orderId());
        if (handle == RecordPool.NONE) {
            return new Answer.Rejected(query.queryCode(), RejectCode.UNKNOWN_ORDER);
        }
        return describe(handle);
    }

    private Answer.Order describe(int handle) {
        Incoming order = new Incoming();
        state.orders.load(handle, order);
        return new Answer.Order(
                new OrderKey(order.clientId, order.orderId),
                state.orders.ladderOf(handle).symbolId(),
                order.side(),
                order.priceTicks,
                order.leftLots,
                state.records.shownLots(handle),
                order.stopPriceTicks,
                order.displayLots,
                order.deadlineNanos,
                order.flags);
    }

    @Override
    public List<Answer.OpenOrder> openOrders(
            long traderId, int afterSymbolId, long afterOrderId, int max, boolean includesWaiting) {
        Holdings holdings = state.orders.holdings;
        List<Answer.OpenOrder> listed = new ArrayList<>();
        for (int symbolId : holdings.symbolIds(traderId)) {
            if (symbolId < afterSymbolId || listed.size() == max) {
                continue;
            }
            int order = firstAfter(traderId, symbolId, symbolId == afterSymbolId ? afterOrderId : 0);
            for (; order != RecordPool.NONE && listed.size() < max; order = holdings.next(order)) {
                if (includesWaiting || !state.orders.ladderOf(order).isWaiting()) {
                    listed.add(new Answer.OpenOrder(describe(order), state.records.filledLots(order)));
                }
            }
        }
        return listed;
    }

    /** The trader's next order in a symbol. It takes a search only if the order with the given id is gone. */
    private int firstAfter(long traderId, int symbolId, long orderId) {
        Orders orders = state.orders;
        int order = orders.holdings.first(traderId, symbolId);
        int previous = orders.find(traderId, orderId);
        if (previous != RecordPool.NONE && orders.ladderOf(previous).symbolId() == symbolId) {
            return orders.holdings.next(previous);
        }
        while (order != RecordPool.NONE && state.records.get(order, OrderRecords.ORDER_ID) <= orderId) {
            order = orders.holdings.next(order);
        }
        return order;
    }

    @Override
    public long waitingOrders() {
        long count = 0;
        for (int i = 0; i < state.books.count(); i++) {
            Book book = state.books.at(i);
            count += book.waitingBuys.orderCount() + book.waitingSells.orderCount();
        }
        return count;
    }

    @Override
    public Answer.@Nullable Level levelInFeed(int symbolId, Side side, long priceTicks) {
        Book book = state.books.find(symbolId);
        if (book == null || book.terms().feed() != Feed.DEPTH) {
            return null;
        }
        PriceLadder ladder = book.ladder(side);
        int level = ladder.find(ladder.key(priceTicks));
        return level == RecordPool.NONE
                ? new Answer.Level(priceTicks, 0, 0)
                : new Answer.Level(priceTicks, state.levels.lots(level), state.levels.count(level));
    }

    private Report report(Book book) {
        return new Report(
                book.symbolId,
                book.name,
                book.terms(),
                book.statistics(),
                best(book.bids),
                best(book.asks),
                book.bids.orderCount(),
                book.asks.orderCount(),
                book.waitingBuys.orderCount(),
                book.waitingSells.orderCount());
    }

    private Answer.Level best(PriceLadder ladder) {
        List<Answer.Level> best = levels(ladder, 1);
        return best.isEmpty() ? Report.NO_LEVEL : best.get(0);
    }

    private List<Answer.Level> levels(PriceLadder ladder, int max) {
        List<Answer.Level> levels = new ArrayList<>();
        for (int i = ladder.chunkCount() - 1; i >= 0; i--) {
            Chunk chunk = ladder.chunk(i);
            for (int j = chunk.size - 1; j >= 0; j--) {
                if (levels.size() == max) {
                    return levels;
                }
                int level = chunk.levels[j];
                int count = state.levels.count(level);
                if (count > 0) {
                    levels.add(new Answer.Level(ladder.priceTicks(chunk.keys[j]), state.levels.lots(level), count));
                }
            }
        }
        return levels;
    }
}
