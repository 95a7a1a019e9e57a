package io.dsfm.sample.matching.flow;

import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderType;
import io.dsfm.sample.matching.domain.SelfTrade;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import java.util.Arrays;

/** Generates new orders with every option, for {@link AllCommandsFlow}. */
final class AllOrders {

    /** The starting point of each symbol's random walk. */
    static final long BASE_TICKS = 1_000;

    /** Small enough that ids often collide with open orders. */
    static final int IDS = 300;

    /** The number of recent orders remembered. */
    private static final int SENT = 128;

    private static final int NEAR_TICKS = 16;
    private static final int LIFE_NANOS = 200_000;

    private static final long BURST_ID = 1_000_000;

    private final SeededRandom random;
    private final long[] middle = new long[AllCommandsFlow.SYMBOLS + 1];
    private final Sent[] sent = new Sent[SENT];
    private int next;
    private long burstIds;

    AllOrders(SeededRandom random) {
        this.random = random;
        Arrays.fill(sent, new Sent(1, 1, 1, Side.BUY, BASE_TICKS, 1));
        Arrays.fill(middle, BASE_TICKS);
    }

    /** A random id, which may already be in use. */
    long id() {
        return 1L + random.below(IDS);
    }

    /** Picks a recently sent order to cancel or replace. */
    Sent anySent() {
        return sent[random.below(SENT)];
    }

    void remember(long clientId, NewOrder order) {
        sent[next++ % SENT] = new Sent(
                clientId, order.orderId(), order.symbolId(), order.side(), order.priceTicks(), order.quantityLots());
    }

    record Sent(long clientId, long orderId, int symbolId, Side side, long priceTicks, long lots) {}

    /** A price near the symbol's drifting midpoint, biased towards the passive side. */
    long priceTicks(int symbol, Side side) {
        int known = Math.min(symbol, AllCommandsFlow.SYMBOLS);
        if (random.chance(1, 8)) {
            long moved = middle[known] + random.below(3) - 1;
            middle[known] = Math.max(BASE_TICKS / 2, Math.min(2 * BASE_TICKS, moved));
        }
        long away = random.below(NEAR_TICKS) - NEAR_TICKS / 4L;
        return side == Side.BUY ? middle[known] - away : middle[known] + away;
    }

    private Side side() {
        return random.chance(1, 2) ? Side.BUY : Side.SELL;
    }

    private long lots() {
        return random.chance(1, 30) ? 1 + random.below(2_000) : 1 + random.below(20);
    }

    /** An order that passes the stateless checks. */
    NewOrder next(int symbol, long nowNanos) {
        NewOrder order = ofType(symbol);
        if (random.chance(1, 2)) {
            order = order.withSelfTrade(random.chance(1, 2) ? SelfTrade.CANCEL_OLDEST : SelfTrade.CANCEL_NEWEST);
        }
        if (!order.timeInForce().mayRest()) {
            return order;
        }
        if (order.type().hasPrice() && random.chance(1, 4)) {
            order = order.withDisplay(1 + random.below((int) order.quantityLots()));
        }
        return random.chance(1, 4) ? order.until(nowNanos + random.below(LIFE_NANOS)) : order;
    }

    private NewOrder ofType(int symbol) {
        Side side = side();
        long priceTicks = priceTicks(symbol, side);
        int roll = random.below(100);
        if (roll < 54) {
            return NewOrder.limit(symbol, id(), side, lots(), priceTicks);
        } else if (roll < 62) {
            return NewOrder.ioc(symbol, id(), side, lots(), priceTicks(symbol, side.opposite()));
        } else if (roll < 68) {
            return NewOrder.fok(symbol, id(), side, lots(), priceTicks(symbol, side.opposite()));
        } else if (roll < 73) {
            NewOrder market = NewOrder.market(symbol, id(), side, lots());
            return random.chance(1, 3) ? market.withTimeInForce(TimeInForce.FOK, NewOrder.NO_DEADLINE) : market;
        } else if (roll < 84) {
            return NewOrder.postOnly(symbol, id(), side, lots(), priceTicks);
        } else if (roll < 90) {
            return NewOrder.stop(symbol, id(), side, lots(), priceTicks(symbol, side.opposite()));
        }
        return NewOrder.limit(symbol, id(), side, lots(), priceTicks)
                .withType(OrderType.STOP_LIMIT, priceTicks(symbol, side.opposite()));
    }

    /** An order that is usually invalid. */
    NewOrder invalid(int symbol, long nowNanos) {
        NewOrder order = next(symbol, nowNanos);
        return switch (random.below(6)) {
            case 0 -> order.withStopPrice(random.below(3) - 1L);
            case 1 -> order.withDisplay(order.quantityLots() + random.below(3) - 1);
            case 2 -> order.until(random.below(3) - 1L);
            case 3 -> order.withTimeInForce(TimeInForce.IOC, random.below(2));
            case 4 -> order.withType(OrderType.MARKET, random.below(2));
            default ->
                NewOrder.limit(symbol, id(), side(), Limits.MAX_QUANTITY_LOTS + random.below(2), random.below(2));
        };
    }

    /** A small sell order in a narrow price range. Some expire soon, and some are icebergs. */
    NewOrder ofBurst(int symbol, long nowNanos) {
        NewOrder order = NewOrder.limit(symbol, BURST_ID + ++burstIds, Side.SELL, 1, BASE_TICKS + random.below(3));
        if (random.chance(1, 10)) {
            return order.until(nowNanos + LIFE_NANOS + random.below(10 * LIFE_NANOS));
        }
        return random.chance(1, 10) ? withLots(order, 5).withDisplay(1) : order;
    }

    /** A sell order in a narrow price range. Most are icebergs with many small peaks, and some expire soon. */
    NewOrder ofIcebergBurst(int symbol, long nowNanos) {
        NewOrder order = withLots(ofBurst(symbol, nowNanos), 10 + random.below(1_000));
        if (random.chance(1, 10)) {
            order = order.until(nowNanos + random.below(LIFE_NANOS / 2));
        }
        return random.chance(1, 8) ? order : order.withDisplay(1 + random.below(10));
    }

    /** A sell order at one of many prices, with an id out of order. Some wait, and some have a deadline. */
    NewOrder ofWideBurst(int symbol, long nowNanos) {
        long id = BURST_ID * (1 + random.below(100)) + ++burstIds;
        NewOrder order = random.chance(1, 10)
                ? NewOrder.stop(symbol, id, Side.SELL, 1, 1 + random.below(50))
                : NewOrder.limit(symbol, id, Side.SELL, 1, BASE_TICKS + random.below(1_000));
        return random.chance(1, 10) ? order.until(nowNanos + random.below(20 * LIFE_NANOS)) : order;
    }

    private static NewOrder withLots(NewOrder order, long lots) {
        return NewOrder.limit(order.symbolId(), order.orderId(), order.side(), lots, order.priceTicks());
    }

    /** A stop order for a burst that one trade triggers, or liquidity for those stop orders. */
    NewOrder ofStopBurst(int symbol) {
        long id = BURST_ID + ++burstIds;
        if (random.chance(1, 5)) {
            return NewOrder.limit(symbol, id, Side.SELL, 2, BASE_TICKS + random.below(20));
        }
        NewOrder stop = NewOrder.stop(symbol, id, Side.BUY, 1 + random.below(3), BASE_TICKS + random.below(4));
        return random.chance(1, 2)
                ? stop
                : NewOrder.limit(symbol, id, Side.BUY, 2, BASE_TICKS + 20)
                        .withType(OrderType.STOP_LIMIT, stop.stopPriceTicks());
    }

    /** A large order that sweeps the orders of a burst. */
    NewOrder sweep(int symbol) {
        long id = BURST_ID + ++burstIds;
        int lots = 1 + random.below(2 * Limits.MAX_VISITS_BEFORE_TRIGGER);
        NewOrder order = random.chance(1, 3)
                ? NewOrder.fok(symbol, id, Side.BUY, lots, 2 * BASE_TICKS)
                : NewOrder.ioc(symbol, id, Side.BUY, lots, 2 * BASE_TICKS);
        return random.chance(1, 4) ? order.withSelfTrade(SelfTrade.CANCEL_OLDEST) : order;
    }
}
