package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** What order entry asks of the variant that it wraps. It sees no more than the caller's own queries would. */
record Books(StateMachine engine) {

    Answer ask(String caller, Query query) {
        return Answer.decode(ByteBuffer.wrap(engine.query(caller, ByteBuffer.wrap(query.encode()))));
    }

    boolean hasSymbol(int symbolId) {
        return ask("", new Query.Depth(symbolId, 1)) instanceof Answer.Depth;
    }

    boolean hasOrders(int symbolId) {
        return ask("", new Query.Depth(symbolId, 1)) instanceof Answer.Depth depth
                && !(depth.bids().isEmpty() && depth.asks().isEmpty());
    }

    /** Returns the remaining lots of the caller's open orders, by order id. */
    Map<Long, Long> openOrders(String caller) {
        Map<Long, Long> leftLots = new TreeMap<>();
        Query next = new Query.OpenOrders();
        while (ask(caller, next) instanceof Answer.OpenOrders page) {
            for (Answer.OpenOrder open : page.orders()) {
                leftLots.put(open.order().key().orderId(), open.order().leftLots());
            }
            if (!page.hasMore()) {
                break;
            }
            next = page.nextPage();
        }
        return leftLots;
    }
}
