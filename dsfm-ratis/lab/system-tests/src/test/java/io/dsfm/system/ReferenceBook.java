package io.dsfm.system;

import io.dsfm.sample.matching.domain.Answer.Level;
import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.Command;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.OrderType;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A test oracle: price-time matching of limit, IOC and market orders in one symbol. It shares no logic with the engine. */
final class ReferenceBook {

    /** One party's side of a trade, and the sequence of the input that caused it. */
    record Fill(long sequence, OrderKey order, long priceTicks, long lots, long leftLots) {}

    private record Resting(OrderKey key, Side side, long priceTicks, long lots) {}

    /** In order of arrival. */
    private final Map<OrderKey, Resting> orders = new LinkedHashMap<>();

    private final List<Fill> fills = new ArrayList<>();

    void execute(long sequence, long clientId, Command command) {
        if (command instanceof NewOrder order) {
            match(sequence, new OrderKey(clientId, order.orderId()), order);
        } else if (command instanceof Cancel cancel) {
            Resting order = orders.get(new OrderKey(clientId, cancel.orderId()));
            if (order != null) {
                reduce(order, cancel.quantityLots() == Cancel.ALL ? order.lots() : cancel.quantityLots());
            }
        }
    }

    private void match(long sequence, OrderKey key, NewOrder order) {
        if (orders.containsKey(key)) {
            return;
        }
        long leftLots = order.quantityLots();
        for (Resting maker : byPriority(order.side().opposite())) {
            if (leftLots == 0 || !crosses(order, maker.priceTicks())) {
                break;
            }
            long lots = Math.min(leftLots, maker.lots());
            leftLots -= lots;
            reduce(maker, lots);
            fills.add(new Fill(sequence, maker.key(), maker.priceTicks(), lots, maker.lots() - lots));
            fills.add(new Fill(sequence, key, maker.priceTicks(), lots, leftLots));
        }
        if (leftLots > 0 && order.timeInForce() == TimeInForce.DAY) {
            orders.put(key, new Resting(key, order.side(), order.priceTicks(), leftLots));
        }
    }

    private static boolean crosses(NewOrder order, long priceTicks) {
        return order.type() == OrderType.MARKET
                || (order.side() == Side.BUY ? priceTicks <= order.priceTicks() : priceTicks >= order.priceTicks());
    }

    private void reduce(Resting order, long lots) {
        if (lots >= order.lots()) {
            orders.remove(order.key());
        } else {
            orders.put(order.key(), new Resting(order.key(), order.side(), order.priceTicks(), order.lots() - lots));
        }
    }

    /** The sort is stable, so orders at one price stay in order of arrival. */
    private List<Resting> byPriority(Side side) {
        Comparator<Resting> lowestFirst = Comparator.comparingLong(Resting::priceTicks);
        return orders.values().stream()
                .filter(order -> order.side() == side)
                .sorted(side == Side.BUY ? lowestFirst.reversed() : lowestFirst)
                .toList();
    }

    List<Fill> fillsOf(long clientId) {
        return fills.stream()
                .filter(fill -> fill.order().clientId() == clientId)
                .toList();
    }

    /** Returns the price levels, best first. */
    List<Level> levels(Side side) {
        Map<Long, Level> levels = new LinkedHashMap<>();
        for (Resting order : byPriority(side)) {
            levels.merge(
                    order.priceTicks(),
                    new Level(order.priceTicks(), order.lots(), 1),
                    (sum, next) -> new Level(sum.priceTicks(), sum.lots() + next.lots(), sum.orders() + 1));
        }
        return List.copyOf(levels.values());
    }
}
