package io.dsfm.sample.matching.tree;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Each trader's open orders in listing order, so that finding them does not depend on the size of the books. */
final class Listings {

    private record Position(int symbolId, long orderId) implements Comparable<Position> {
        static Position of(Order order) {
            return new Position(order.book.symbolId, order.key.orderId());
        }

        @Override
        public int compareTo(Position other) {
            int symbols = Integer.compare(symbolId, other.symbolId);
            return symbols != 0 ? symbols : Long.compare(orderId, other.orderId);
        }
    }

    /** Has no empty listing. Iteration order must never affect a result. */
    private final Map<Long, NavigableMap<Position, Order>> byTrader = new HashMap<>();

    void add(Order order) {
        byTrader.computeIfAbsent(order.key.clientId(), id -> new TreeMap<>()).put(Position.of(order), order);
    }

    void remove(Order order) {
        NavigableMap<Position, Order> listing = listing(order.key.clientId());
        listing.remove(Position.of(order));
        if (listing.isEmpty()) {
            byTrader.remove(order.key.clientId());
        }
    }

    void clear() {
        byTrader.clear();
    }

    Collection<Order> of(long traderId) {
        return listing(traderId).values();
    }

    Collection<Order> inSymbol(long traderId, int symbolId) {
        return listing(traderId)
                .subMap(new Position(symbolId, 0), true, new Position(symbolId, Long.MAX_VALUE), true)
                .values();
    }

    Collection<Order> after(long traderId, int symbolId, long orderId) {
        return listing(traderId).tailMap(new Position(symbolId, orderId), false).values();
    }

    private NavigableMap<Position, Order> listing(long traderId) {
        return byTrader.getOrDefault(traderId, Collections.emptyNavigableMap());
    }
}
