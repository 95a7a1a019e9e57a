package io.dsfm.demo.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import exchange.core2.core.common.MatcherEventType;
import exchange.core2.core.common.MatcherTradeEvent;
import exchange.core2.core.common.OrderAction;
import exchange.core2.core.common.OrderType;
import exchange.core2.core.common.cmd.OrderCommand;
import exchange.core2.core.orderbook.IOrderBook;
import io.dsfm.sample.matching.domain.AddSymbol;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import io.dsfm.sample.matching.harness.Engine;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** An order that sweeps thousands of resting orders gets the same trades as in exchange-core. */
final class LongSweepTest {

    private static final int SYMBOL = 1;
    private static final int MAKERS = 5_000;
    private static final int OWNERS = 7;
    private static final long TAKER = 1;
    private static final long LOWEST_TICKS = 10_000;
    private static final long HIGHEST_TICKS = LOWEST_TICKS + MAKERS;

    enum Kind {
        LIMIT,
        IOC,
        FOK,
        MARKET
    }

    private record Trade(OrderKey maker, long priceTicks, long lots, boolean isMakerFilled) {}

    private final IOrderBook reference = ExchangeCoreBook.naiveBook();
    private long lastOrderId;

    static List<Arguments> sweeps() {
        List<Arguments> sweeps = new ArrayList<>();
        for (String variant : List.of("tree", "ladder")) {
            for (Kind kind : Kind.values()) {
                sweeps.add(Arguments.of(variant, kind, Side.BUY, MAKERS));
                sweeps.add(Arguments.of(variant, kind, Side.SELL, 50));
                sweeps.add(Arguments.of(variant, kind, Side.BUY, 1));
            }
        }
        return sweeps;
    }

    @ParameterizedTest
    @MethodSource("sweeps")
    void tradesAreThoseOfExchangeCore(String variant, Kind kind, Side side, int levels) {
        Engine engine = new Engine(VariantBook.create(variant));
        engine.execute(TAKER, new AddSymbol(SYMBOL, "S"));

        long restingLots = addMakers(engine, side.opposite(), levels);
        assertThat(submit(engine, TAKER, sweep(kind, side, restingLots - 1)))
                .as("all but the last lot")
                .hasSize(MAKERS);

        restingLots = 1 + addMakers(engine, side.opposite(), levels);
        assertThat(submit(engine, TAKER, sweep(kind, side, restingLots + 1)))
                .as("one lot more than there is")
                .hasSize(kind == Kind.FOK ? 0 : MAKERS + 1);

        assertThat(submit(engine, TAKER, sweep(Kind.MARKET, side.opposite(), 2)))
                .as("only a limit order rests")
                .hasSize(kind == Kind.LIMIT ? 1 : 0);
    }

    /** Returns their total quantity. */
    private long addMakers(Engine engine, Side side, int levels) {
        Random random = new Random(lastOrderId);
        long totalLots = 0;
        for (int i = 0; i < MAKERS; i++) {
            long lots = 2L + random.nextInt(20);
            NewOrder order = NewOrder.limit(SYMBOL, ++lastOrderId, side, lots, LOWEST_TICKS + random.nextInt(levels));
            submit(engine, 1L + random.nextInt(OWNERS), order);
            totalLots += lots;
        }
        return totalLots;
    }

    private NewOrder sweep(Kind kind, Side side, long lots) {
        long orderId = ++lastOrderId;
        long priceTicks = side == Side.BUY ? HIGHEST_TICKS : LOWEST_TICKS;
        return switch (kind) {
            case LIMIT -> NewOrder.limit(SYMBOL, orderId, side, lots, priceTicks);
            case IOC -> NewOrder.ioc(SYMBOL, orderId, side, lots, priceTicks);
            case FOK -> NewOrder.fok(SYMBOL, orderId, side, lots, priceTicks);
            case MARKET -> NewOrder.market(SYMBOL, orderId, side, lots);
        };
    }

    /** Submits the order to both books, and returns the trades, which must be the same. */
    private List<Trade> submit(Engine engine, long clientId, NewOrder order) {
        List<Trade> trades = engine.execute(clientId, order).events(Event.Filled.class).stream()
                .map(fill -> new Trade(fill.maker(), fill.priceTicks(), fill.lots(), fill.makerLeftLots() == 0))
                .toList();
        assertThat(trades).isEqualTo(referenceTrades(toCommand(clientId, order)));
        return trades;
    }

    private List<Trade> referenceTrades(OrderCommand command) {
        reference.newOrder(command);
        List<Trade> trades = new ArrayList<>();
        for (MatcherTradeEvent event = command.matcherEvent; event != null; event = event.nextEvent) {
            if (event.eventType == MatcherEventType.TRADE) {
                OrderKey maker = new OrderKey(event.matchedOrderUid, event.matchedOrderId);
                trades.add(new Trade(maker, event.price, event.size, event.matchedOrderCompleted));
            }
        }
        return trades;
    }

    /**
     * exchange-core has no market order, so that is an IOC order which crosses every price. Its only FOK order limits the
     * total amount instead of the price.
     */
    private static OrderCommand toCommand(long clientId, NewOrder order) {
        boolean isBuy = order.side() == Side.BUY;
        long price = order.priceTicks();
        if (price == NewOrder.NO_PRICE) {
            price = isBuy ? HIGHEST_TICKS : LOWEST_TICKS;
        }
        OrderType type = order.timeInForce().mayRest() ? OrderType.GTC : OrderType.IOC;
        if (order.timeInForce() == TimeInForce.FOK) {
            type = OrderType.FOK_BUDGET;
            price *= order.quantityLots();
        }
        OrderAction action = isBuy ? OrderAction.BID : OrderAction.ASK;
        return OrderCommand.newOrder(type, order.orderId(), clientId, price, price, order.quantityLots(), action);
    }
}
