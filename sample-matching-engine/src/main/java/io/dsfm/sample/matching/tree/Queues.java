package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Report;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The price levels of one of a symbol's four sections: bids, asks, buy stops or sell stops. Resting orders are keyed by
 * limit price, and stop orders by stop price.
 */
final class Queues {

    private final TreeMap<Long, Level> levels;
    private int orders;

    Queues(Comparator<Long> bestFirst) {
        this.levels = new TreeMap<>(bestFirst);
    }

    static long priceTicks(Order order) {
        return order.isWaiting() ? order.stopPriceTicks : order.priceTicks;
    }

    void add(Order order) {
        levels.computeIfAbsent(priceTicks(order), Level::new).add(order);
        orders++;
    }

    void remove(Order order) {
        Level level = levelOf(order);
        level.remove(order);
        if (level.isEmpty()) {
            levels.remove(level.priceTicks);
        }
        orders--;
    }

    /** Adjusts the displayed quantity of the order's level by a signed amount. */
    void changeShown(Order order, long lots) {
        levelOf(order).changeShown(lots);
    }

    private static Level levelOf(Order order) {
        return Objects.requireNonNull(order.level, "the order is not in a level");
    }

    /** The oldest order at the best price, or null. */
    @Nullable
    Order first() {
        return levels.isEmpty() ? null : levels.firstEntry().getValue().first();
    }

    int orders() {
        return orders;
    }

    /** The levels by price, best first. */
    Map<Long, Level> levels() {
        return levels;
    }

    /** Up to {@code max} orders, in canonical order. */
    List<Order> inOrder(int max) {
        return inOrder(max, order -> true);
    }

    /** Up to {@code max} of the wanted orders, in canonical order. */
    List<Order> inOrder(int max, Predicate<Order> isWanted) {
        List<Order> inOrder = new ArrayList<>();
        for (Level level : levels.values()) {
            for (Order order = level.first(); order != null; order = order.behind) {
                if (inOrder.size() == max) {
                    return inOrder;
                }
                if (isWanted.test(order)) {
                    inOrder.add(order);
                }
            }
        }
        return inOrder;
    }

    /** Summarizes the level at a price, with zeros if it does not exist. */
    Answer.Level summary(long priceTicks) {
        Level level = levels.get(priceTicks);
        return level == null ? new Answer.Level(priceTicks, 0, 0) : level.summary();
    }

    /** The best level, or {@link Report#NO_LEVEL}. */
    Answer.Level best() {
        return levels.isEmpty() ? Report.NO_LEVEL : summary(levels.firstKey());
    }

    List<Answer.Level> depth(int max) {
        return levels.values().stream().limit(max).map(Level::summary).toList();
    }
}
