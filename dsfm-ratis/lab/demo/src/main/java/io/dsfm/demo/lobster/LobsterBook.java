package io.dsfm.demo.lobster;

import io.dsfm.sample.matching.domain.Side;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A replica of the order book that the commands generated so far produce in an engine. Orders are indexed by LOBSTER id
 * and by price, so that the converter never confuses anonymous orders or reused ids.
 */
final class LobsterBook {

    /**
     * A resting order. It is <em>anonymous</em> if the file gives no id for it. It is <em>doubtful</em> if its lots may
     * really belong to other orders at its price; then only the total of the doubtful orders at that price is reliable.
     */
    static final class Resting {
        final long engineId;
        final long lobsterId;
        final Side side;
        final long priceTicks;
        long leftLots;
        boolean isDoubtful;

        Resting(long engineId, long lobsterId, Side side, long priceTicks, long leftLots) {
            this.engineId = engineId;
            this.lobsterId = lobsterId;
            this.side = side;
            this.priceTicks = priceTicks;
            this.leftLots = leftLots;
            this.isDoubtful = lobsterId == ANONYMOUS;
        }

        boolean isAnonymous() {
            return lobsterId == ANONYMOUS;
        }
    }

    static final long ANONYMOUS = 0;

    private final Map<Long, Resting> byLobsterId = new HashMap<>();
    private final NavigableMap<Long, Map<Long, Resting>> bids = new TreeMap<>(Comparator.reverseOrder());
    private final NavigableMap<Long, Map<Long, Resting>> asks = new TreeMap<>();

    /** Returns the order with this LOBSTER id, or null. */
    @Nullable
    Resting named(long lobsterId) {
        return byLobsterId.get(lobsterId);
    }

    /** The doubtful orders at a price, in time priority. */
    List<Resting> doubtful(Side side, long priceTicks) {
        return at(side, priceTicks).stream().filter(order -> order.isDoubtful).toList();
    }

    void doubt(Side side, long priceTicks) {
        at(side, priceTicks).forEach(order -> order.isDoubtful = true);
    }

    /**
     * Drops the id of an order that the file has deleted. Any remaining lots belong to other orders, and stay in the
     * book.
     */
    void forgetId(Resting order) {
        byLobsterId.remove(order.lobsterId, order);
    }

    /** The order with time priority at a price, or null. */
    @Nullable
    Resting first(Side side, long priceTicks) {
        Map<Long, Resting> queue = side(side).get(priceTicks);
        return queue == null ? null : queue.values().iterator().next();
    }

    boolean isBest(Side side, long priceTicks) {
        return !side(side).isEmpty() && side(side).firstKey() == priceTicks;
    }

    /** Whether a new order at this price would trade immediately. */
    boolean crosses(Side side, long priceTicks) {
        NavigableMap<Long, Map<Long, Resting>> makers = side(side.opposite());
        return !makers.isEmpty() && !LobsterRow.isWorse(side.opposite(), makers.firstKey(), priceTicks);
    }

    void add(Resting order) {
        side(order.side)
                .computeIfAbsent(order.priceTicks, price -> new LinkedHashMap<>())
                .put(order.engineId, order);
        if (!order.isAnonymous()) {
            byLobsterId.put(order.lobsterId, order);
        }
    }

    /** Reduces an order, and removes it when no lots remain. */
    void reduce(Resting order, long lots) {
        order.leftLots -= lots;
        if (order.leftLots > 0) {
            return;
        }
        Map<Long, Resting> queue = side(order.side).get(order.priceTicks);
        queue.remove(order.engineId);
        if (queue.isEmpty()) {
            side(order.side).remove(order.priceTicks);
        }
        forgetId(order);
    }

    /** Matches an incoming order against one side, up to its limit price, and returns its unfilled lots. */
    long take(Side makers, long limitTicks, long lots) {
        long leftLots = lots;
        while (leftLots > 0 && !side(makers).isEmpty()) {
            long bestTicks = side(makers).firstKey();
            Resting maker = first(makers, bestTicks);
            if (maker == null || LobsterRow.isWorse(makers, bestTicks, limitTicks)) {
                break;
            }
            long traded = Math.min(leftLots, maker.leftLots);
            leftLots -= traded;
            reduce(maker, traded);
        }
        return leftLots;
    }

    long lots(Side side, long priceTicks) {
        return at(side, priceTicks).stream().mapToLong(order -> order.leftLots).sum();
    }

    /** The orders at a price, in time priority. */
    List<Resting> at(Side side, long priceTicks) {
        Map<Long, Resting> queue = side(side).get(priceTicks);
        return queue == null ? List.of() : new ArrayList<>(queue.values());
    }

    /** The prices that are worse than {@code thanTicks}, best first. */
    List<Long> pricesWorseThan(Side side, long thanTicks) {
        return new ArrayList<>(side(side).tailMap(thanTicks, false).keySet());
    }

    private NavigableMap<Long, Map<Long, Resting>> side(Side side) {
        return side == Side.BUY ? bids : asks;
    }
}
