package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.CommandDecoder;
import io.dsfm.sample.matching.domain.ResultPublisher;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.Venue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;

/** Executes the current command, a mass cancel that has passed its checks, up to the feed and the reply. */
record MassCancels(
        CommandDecoder command,
        NavigableMap<Integer, Book> books,
        Orders orders,
        Venue venue,
        ResultPublisher results) {

    /** Before version 4, a trader with more orders finds the first batch in the books, rather than sort them all. */
    private static final int MAX_SORTED_ORDERS = 10_000;

    private static final Comparator<Order> CANONICAL = Comparator.<Order>comparingInt(order -> order.book.symbolId)
            .thenComparing(Order::isWaiting)
            .thenComparing(order -> order.side)
            .thenComparingLong(MassCancels::rankOfPrice)
            .thenComparingLong(order -> order.arrival);

    /** What the reply says. */
    record Outcome(int cancelledOrders, boolean hasMore) {}

    Outcome execute(long ownerId, long nowNanos) {
        return venue.cancelsAtOnce() ? cancelAll(ownerId, nowNanos) : cancelBatch(ownerId);
    }

    private Outcome cancelAll(long ownerId, long nowNanos) {
        List<Order> inScope = command.scope() == CancelScope.ALL_IN_SYMBOL
                ? books.get(command.symbolId()).inOrder(Integer.MAX_VALUE)
                : first(ownOrders(ownerId), Integer.MAX_VALUE);
        results.massCancelled(ownerId, inScope.size());
        int reported = cancelFirst(inScope, CancelReason.MASS_CANCEL);
        for (Order order : inScope.subList(reported, inScope.size())) {
            venue.reportLater(orders.removeUnreported(order));
        }
        if (inScope.size() > reported) {
            results.scheduleTimer(Venue.REPORTING_TIMER_ID, nowNanos);
        }
        return new Outcome(inScope.size(), false);
    }

    private Outcome cancelBatch(long ownerId) {
        int max = results.maxCancels() + 1; // one more shows that orders remain
        List<Order> inScope = command.scope() == CancelScope.ALL_IN_SYMBOL
                ? books.get(command.symbolId()).inOrder(max)
                : ownInCanonicalOrder(ownerId, max);
        int cancelled = cancelFirst(inScope, CancelReason.MASS_CANCEL);
        return new Outcome(cancelled, inScope.size() > cancelled);
    }

    /** Returns at least the first {@code max} orders. */
    private List<Order> ownInCanonicalOrder(long ownerId, int max) {
        List<Order> own = first(ownOrders(ownerId), MAX_SORTED_ORDERS + 1);
        if (own.size() <= MAX_SORTED_ORDERS) {
            own.sort(CANONICAL);
            return own;
        }
        Collection<Book> inScope =
                command.scope() == CancelScope.OWN ? books.values() : List.of(books.get(command.symbolId()));
        List<Order> found = new ArrayList<>();
        for (Book book : inScope) {
            for (Queues queues : book.inCanonicalOrder()) {
                found.addAll(queues.inOrder(max - found.size(), order -> order.key.clientId() == ownerId));
            }
        }
        return found;
    }

    private Collection<Order> ownOrders(long ownerId) {
        return command.scope() == CancelScope.OWN
                ? orders.listings.of(ownerId)
                : orders.listings.inSymbol(ownerId, command.symbolId());
    }

    /** Iterates, because a stream would first count all orders of a partial view. */
    private static List<Order> first(Collection<Order> all, int max) {
        List<Order> first = new ArrayList<>();
        for (Order order : all) {
            if (first.size() == max) {
                break;
            }
            first.add(order);
        }
        return first;
    }

    /** Bids and sell stops are ranked from the highest price, asks and buy stops from the lowest. */
    private static long rankOfPrice(Order order) {
        boolean isHighestFirst = (order.side == Side.BUY) != order.isWaiting();
        return isHighestFirst ? -Queues.priceTicks(order) : Queues.priceTicks(order);
    }

    /** Cancels as many of the orders as one input may report, and returns their number. */
    int cancelFirst(List<Order> inScope, CancelReason reason) {
        int count = Math.min(inScope.size(), results.maxCancels());
        inScope.subList(0, count).forEach(order -> orders.cancel(order, reason));
        return count;
    }
}
