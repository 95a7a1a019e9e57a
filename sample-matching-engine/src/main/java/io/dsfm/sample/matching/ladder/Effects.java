package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.ResultPublisher;
import io.dsfm.sample.matching.domain.Side;

/** Adds and removes orders together with their timer calls and events, and finishes the output of an input. */
record Effects(State state, ResultPublisher results) {

    /** Removes an order and cancels its expiry timer. */
    void leave(int order) {
        long timerId = state.records.extra(order, OrderRecords.TIMER_ID);
        if (timerId > 0) {
            results.cancelTimer(timerId);
        }
        state.orders.remove(order);
    }

    /** Adds an order to the ladder with a new arrival number. */
    void enter(PriceLadder ladder, Incoming incoming) {
        prepare(incoming);
        state.orders.add(ladder, incoming);
        if (incoming.timerId > 0) {
            results.scheduleTimer(incoming.timerId, incoming.deadlineNanos);
        }
    }

    /** Requeues a replaced order, which was loaded into {@code incoming} and given its new price and quantity. */
    void move(int order, int symbolId, Incoming incoming) {
        if (incoming.timerId > 0) {
            results.cancelTimer(incoming.timerId);
        }
        results.replaced(symbolId, incoming.side(), false);
        prepare(incoming);
        state.orders.move(order, incoming);
        if (incoming.timerId > 0) {
            results.scheduleTimer(incoming.timerId, incoming.deadlineNanos);
        }
    }

    private void prepare(Incoming incoming) {
        incoming.arrival = state.nextArrival();
        incoming.shownLots = Math.min(incoming.displayLots, incoming.leftLots);
        incoming.restingLots = incoming.leftLots;
    }

    /** Removes an order and publishes its cancellation. */
    void cancelWhole(int order, CancelReason reason) {
        cancelWhole(order, reason, false);
    }

    /** Cancels an order whose expiry timer has fired. */
    void expire(int order) {
        cancelWhole(order, CancelReason.EXPIRED, true);
    }

    private void cancelWhole(int order, CancelReason reason, boolean hasTimerFired) {
        OrderRecords records = state.records;
        Orders orders = state.orders;
        long clientId = records.get(order, OrderRecords.CLIENT_ID);
        long orderId = records.get(order, OrderRecords.ORDER_ID);
        long leftLots = records.leftLots(order);
        PriceLadder ladder = orders.ladderOf(order);
        int symbolId = ladder.symbolId();
        Side side = ladder.side();
        if (hasTimerFired) {
            orders.remove(order);
        } else {
            leave(order);
        }
        results.order(clientId, orderId, symbolId, side).cancelled(reason, leftLots, 0);
    }

    /** Cancels the remainder of an incoming order, which is not in the book. */
    void cancelRemainder(Incoming incoming, int symbolId, CancelReason reason) {
        incoming.cancelledLots = incoming.leftLots;
        results.order(incoming.clientId, incoming.orderId, symbolId, incoming.side())
                .cancelled(reason, incoming.leftLots, 0);
        incoming.leftLots = 0;
    }

    /** Finishes an accepted command: publishes the market data, then the reply. */
    void reply(int symbolId, long filledLots, long restingLots, long cancelledLots) {
        state.changes.publish(results);
        results.reply(symbolId, filledLots, restingLots, cancelledLots);
    }

    /** Finishes a new order or a replace. */
    void reply(int symbolId, Incoming incoming) {
        reply(symbolId, incoming.filledLots, incoming.restingLots, incoming.cancelledLots);
    }
}
