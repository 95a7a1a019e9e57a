package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.CommandDecoder;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.ResultPublisher;

/** Executes cancels, and those that work in batches: the closing of symbols, and mass cancels before version 4. */
final class Cancellations {

    private final State state;
    private final CommandDecoder command;
    private final ResultPublisher results;
    private final Effects effects;

    /* State of the mass cancel in progress. */
    private CancelReason reason = CancelReason.MASS_CANCEL;
    /** Whether only the orders of {@link #owner} are in scope. */
    private boolean isOwn;

    private long owner;
    private int cancelled;
    private boolean hasMore;

    Cancellations(State state, CommandDecoder command, ResultPublisher results, Effects effects) {
        this.state = state;
        this.command = command;
        this.results = results;
        this.effects = effects;
    }

    RejectCode cancel(long clientId, CancelReason why) {
        Orders orders = state.orders;
        OrderRecords records = state.records;
        int order = orders.find(clientId, command.orderId());
        if (order == RecordPool.NONE) {
            return RejectCode.UNKNOWN_ORDER;
        }
        PriceLadder ladder = orders.ladderOf(order);
        long takenLots = records.leftLots(order);
        if (command.quantityLots() != Cancel.ALL) {
            takenLots = Math.min(takenLots, command.quantityLots());
        }
        long leftLots = records.leftLots(order) - takenLots;
        if (leftLots == 0) {
            effects.cancelWhole(order, why);
        } else {
            orders.change(order, leftLots, Math.min(records.shownLots(order), leftLots));
            results.order(clientId, command.orderId(), ladder.symbolId(), ladder.side())
                    .cancelled(why, takenLots, leftLots);
        }
        effects.reply(ladder.symbolId(), 0, leftLots, takenLots);
        return RejectCode.NONE;
    }

    RejectCode massCancel(long clientId) {
        begin(CancelReason.MASS_CANCEL, command.scope() != CancelScope.ALL_IN_SYMBOL, clientId);
        if (command.scope() == CancelScope.OWN) {
            for (int i = 0; i < state.books.count() && !hasMore; i++) {
                cancelBook(state.books.at(i));
            }
        } else {
            Book book = state.books.find(command.symbolId());
            if (book == null) {
                return RejectCode.UNKNOWN_SYMBOL;
            }
            cancelBook(book);
        }
        effects.reply(command.symbolId(), 0, hasMore ? 1 : 0, cancelled);
        return RejectCode.NONE;
    }

    /** Cancels the next batch of a closed symbol's orders, and schedules a timer if any remain. */
    void close(Book book, long nowNanos) {
        begin(CancelReason.SYMBOL_CLOSED, false, 0);
        cancelBook(book);
        if (hasMore) {
            results.scheduleTimer(-book.symbolId, nowNanos);
        }
    }

    /** The number of orders that the last mass cancel or closing batch cancelled. */
    int cancelled() {
        return cancelled;
    }

    /** Whether the last mass cancel or closing batch left orders in its scope. */
    boolean hasMore() {
        return hasMore;
    }

    private void begin(CancelReason why, boolean ownOnly, long clientId) {
        reason = why;
        isOwn = ownOnly;
        owner = clientId;
        cancelled = 0;
        hasMore = false;
    }

    private void cancelBook(Book book) {
        for (int section = 0; section < Levels.LADDERS && !hasMore; section++) {
            PriceLadder ladder = book.ladder(section);
            // Iterate by key, because cancelling can remove this level and move others.
            for (long key = ladder.bestKey(); ladder.orderCount() > 0 && key != Long.MIN_VALUE && !hasMore; ) {
                cancelLevel(ladder.find(key));
                key = ladder.keyBelow(key);
            }
        }
    }

    private void cancelLevel(int level) {
        int order = state.levels.first(level);
        while (order != RecordPool.NONE && !hasMore) {
            int behind = state.records.behind(order);
            if (!isOwn || state.records.get(order, OrderRecords.CLIENT_ID) == owner) {
                if (cancelled == results.maxCancels()) {
                    hasMore = true;
                } else {
                    effects.cancelWhole(order, reason);
                    cancelled++;
                }
            }
            order = behind;
        }
    }
}
