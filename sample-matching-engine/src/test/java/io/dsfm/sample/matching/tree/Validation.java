package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Counters;
import io.dsfm.sample.matching.domain.StateDigest;
import io.dsfm.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;

/** Checks every invariant and recomputes the digest from scratch. */
final class Validation {

    private Validation() {}

    static void validate(StateMachine machine) {
        TreeMatchingEngine engine = (TreeMatchingEngine) machine;
        Counters counters = engine.counters();
        StateDigest computed = new StateDigest();
        List<Order> walked = new ArrayList<>();
        for (Book book : engine.books.values()) {
            computed.addSymbol(book.digest());
            for (Queues queues : book.inCanonicalOrder()) {
                for (Order order : validate(queues)) {
                    check(order.book == book && book.queues(order) == queues, "an order is misplaced", order.key);
                    validate(order);
                    computed.add(order.digest());
                    walked.add(order);
                }
            }
            Order bid = book.bids.first();
            Order ask = book.asks.first();
            check(bid == null || ask == null || bid.priceTicks < ask.priceTicks, "a book is crossed", book.symbolId);
        }
        validate(engine.orders, walked);
        check(
                engine.venue.digest(computed.value(counters)) == engine.digest(),
                "the digest does not match the state",
                counters);
    }

    private static void validate(Order order) {
        long mostShown = order.displayLots == 0 ? order.leftLots : Math.min(order.displayLots, order.leftLots);
        check(order.leftLots > 0, "an order has nothing left", order.key);
        if (order.isWaiting()) {
            check(order.shownLots == 0, "a waiting order shows lots", order.key);
        } else if (order.displayLots == 0) {
            check(order.shownLots == order.leftLots, "an order hides lots", order.key);
        } else {
            check(
                    order.shownLots > 0 && order.shownLots <= mostShown,
                    "an order has the wrong displayed quantity",
                    order.key);
        }
    }

    /** Checks all levels and returns their orders. */
    private static List<Order> validate(Queues queues) {
        List<Order> walked = new ArrayList<>();
        queues.levels().forEach((priceTicks, level) -> {
            check(!level.isEmpty(), "an empty level is in the book", priceTicks);
            long lastArrival = 0;
            long shownLots = 0;
            int before = walked.size();
            for (Order order = level.first(); order != null; order = order.behind) {
                check(order.level == level, "an order points to the wrong level", order.key);
                check(Queues.priceTicks(order) == priceTicks, "an order is at the wrong price", order.key);
                check(order.arrival > lastArrival, "an order violates time priority", order.key);
                lastArrival = order.arrival;
                shownLots += order.shownLots;
                walked.add(order);
            }
            Answer.Level kept = new Answer.Level(priceTicks, shownLots, walked.size() - before);
            check(level.summary().equals(kept), "a level was miscounted", priceTicks);
        });
        check(
                walked.size() == queues.orders(),
                "orders were miscounted",
                queues.orders() + ", walked=" + walked.size());
        return walked;
    }

    /** Throws unless the maps hold exactly the orders that are in the books. */
    private static void validate(Orders orders, Iterable<Order> inBooks) {
        int walked = 0;
        int timers = 0;
        for (Order order : inBooks) {
            check(orders.byKey.get(order.key) == order, "an order cannot be looked up", order.key);
            walked++;
            if (order.hasDeadline()) {
                check(orders.byTimer.get(order.timerId) == order, "a timer does not map to its order", order.timerId);
                timers++;
            }
        }
        check(walked == orders.byKey.size(), "an indexed order is not in any book", orders.byKey.size());
        check(timers == orders.byTimer.size(), "a timer has no order", orders.byTimer.size());
    }

    private static void check(boolean condition, String broken, Object where) {
        if (!condition) {
            throw new IllegalStateException(broken + ": where=" + where);
        }
    }
}
