package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.CommandDecoder;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.ResultPublisher;
import io.dsfm.sample.matching.domain.UnreportedOrder;
import io.dsfm.sample.matching.domain.Venue;
import org.agrona.collections.IntArrayList;

/** Executes the mass cancels that remove their whole scope at once. Not on the hot path, so it allocates. */
record MassCancels(State state, CommandDecoder command, ResultPublisher results, Effects effects) {

    RejectCode cancel(long ownerId, long nowNanos) {
        IntArrayList scope = new IntArrayList();
        if (command.scope() == CancelScope.OWN) {
            for (int symbolId : state.orders.holdings.symbolIds(ownerId)) {
                addHolding(ownerId, symbolId, scope);
            }
        } else {
            Book book = state.books.find(command.symbolId());
            if (book == null) {
                return RejectCode.UNKNOWN_SYMBOL;
            }
            if (command.scope() == CancelScope.OWN_IN_SYMBOL) {
                addHolding(ownerId, book.symbolId, scope);
            } else {
                addBook(book, scope);
            }
        }
        results.massCancelled(ownerId, scope.size());
        remove(scope, nowNanos);
        effects.reply(command.symbolId(), 0, 0, scope.size());
        return RejectCode.NONE;
    }

    private void addHolding(long ownerId, int symbolId, IntArrayList scope) {
        Holdings holdings = state.orders.holdings;
        for (int order = holdings.first(ownerId, symbolId); order != RecordPool.NONE; order = holdings.next(order)) {
            scope.addInt(order);
        }
    }

    private void addBook(Book book, IntArrayList scope) {
        for (int section = 0; section < Levels.LADDERS; section++) {
            PriceLadder ladder = book.ladder(section);
            for (long key = ladder.bestKey(); key != Long.MIN_VALUE; key = ladder.keyBelow(key)) {
                int first = state.levels.first(ladder.find(key));
                for (int order = first; order != RecordPool.NONE; order = state.records.behind(order)) {
                    scope.addInt(order);
                }
            }
        }
    }

    private void remove(IntArrayList scope, long nowNanos) {
        int reported = Math.min(scope.size(), results.maxCancels());
        for (int i = 0; i < reported; i++) {
            effects.cancelWhole(scope.getInt(i), CancelReason.MASS_CANCEL);
        }
        for (int i = reported; i < scope.size(); i++) {
            state.venue.reportLater(describe(scope.getInt(i)));
            state.orders.removeUnreported(scope.getInt(i));
        }
        if (reported < scope.size()) {
            results.scheduleTimer(Venue.REPORTING_TIMER_ID, nowNanos);
        }
    }

    private UnreportedOrder describe(int order) {
        OrderRecords records = state.records;
        PriceLadder ladder = state.orders.ladderOf(order);
        return new UnreportedOrder(
                new OrderKey(records.get(order, OrderRecords.CLIENT_ID), records.get(order, OrderRecords.ORDER_ID)),
                ladder.isWaiting() ? NewOrder.NO_PRICE : ladder.priceTicks(state.levels.key(records.level(order))),
                records.extra(order, OrderRecords.TIMER_ID),
                records.leftLots(order),
                ladder.symbolId(),
                ladder.side());
    }
}
