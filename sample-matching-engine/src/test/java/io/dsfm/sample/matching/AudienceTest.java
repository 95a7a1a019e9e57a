package io.dsfm.sample.matching;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.AddSymbol;
import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Configure;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.domain.Feed;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.sample.matching.flow.AllCommandsFlow;
import io.dsfm.sample.matching.flow.TimedInput;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Result;
import io.dsfm.sample.matching.harness.Script;
import io.dsfm.sample.matching.harness.Variants;
import io.dsfm.sample.matching.ladder.LadderProvider;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What each trader, and a reader of the market data, gets to see. */
class AudienceTest {

    static List<StateMachineProvider> variants() {
        return Variants.withOracle();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aTradeRevealsNeitherTheOtherPartyNorHiddenLots(StateMachineProvider variant) throws IOException {
        assertPlays(variant, """
                as ann
                7> add-symbol 1 X
                  everybody symbol-added 1 X
                  accepted add-symbol symbol=1
                7> buy 1 17 1000@500 display 10
                  [ann] accepted -1/17 buy symbol=1 1000@500 display 10
                  accepted new-order order=17 filled=0 resting=1000 cancelled=0
                as nobody
                8> sell 1 1 1@500
                  [#8] accepted 8/1 sell symbol=1 1@500
                  followers filled #1 1@500 symbol=1 maker=-1/17 left=999 taker=8/1 sell
                  [ann] own-fill #1 1@500 symbol=1 order=-1/17 buy left=999 maker
                  [#8] own-fill #1 1@500 symbol=1 order=8/1 sell left=0 taker
                  everybody public-trade #1 1@500 symbol=1 sell
                  accepted new-order order=1 filled=1 resting=0 cancelled=0
                ? order -1 17
                  rejected query UNKNOWN_ORDER
                # Ann's client id gives nobody else her orders.
                7> cancel 17 1
                  [#7] rejected 7/17 cancel UNKNOWN_ORDER
                  rejected cancel UNKNOWN_ORDER order=17
                as bob
                7> cancel 17 1
                  [bob] rejected -2/17 cancel UNKNOWN_ORDER
                  rejected cancel UNKNOWN_ORDER order=17
                ? order -1 17
                  rejected query UNKNOWN_ORDER
                ? depth 1 all
                  symbol 1 sequence=3
                  bid 9@500 orders=1
                # She reaches them from any session.
                as ann
                9> cancel 17 1
                  [ann] cancelled -1/17 buy symbol=1 lots=1 left=998 client
                  accepted cancel order=17 filled=0 resting=998 cancelled=1
                """);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void anAnonymousQueryShowsOnlyWhatTheBookDisplays(StateMachineProvider variant) {
        Engine engine = withSymbol(variant);
        engine.execute(7, NewOrder.limit(1, 1, Side.BUY, 1_000, 500).withDisplay(10));
        engine.execute(7, NewOrder.stop(1, 2, Side.BUY, 5, 600));

        OrderKey iceberg = new OrderKey(7, 1);
        assertThat(engine.ask(new Query.Order(iceberg)))
                .isEqualTo(new Answer.Order(iceberg, 1, Side.BUY, 500, 10, 10, 0, 0, 0, 0));
        assertThat(engine.ask(new Query.Order(new OrderKey(7, 2))))
                .isEqualTo(engine.ask(new Query.Order(new OrderKey(7, 3))));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void refusesANameThatCouldExceedTheOutputLimit(StateMachineProvider variant) {
        Engine engine = withSymbol(variant).as("x".repeat(Limits.MAX_CALLER_CHARS + 1));

        assertThat(engine.execute(7, NewOrder.limit(1, 1, Side.BUY, 1, 500))
                        .reply()
                        .code())
                .isEqualTo(RejectCode.CALLER_TOO_LONG);
    }

    @Test
    void aRollbackUndoesTheRegistrationOfATrader() {
        Engine engine = withSymbol(new LadderProvider());
        byte[] before = engine.snapshot();
        Revertible revertible = (Revertible) engine.machine();
        revertible.mark(1);
        engine.as("ann").execute(7, NewOrder.limit(1, 1, Side.BUY, 1, 500));

        revertible.revertTo(1);

        assertThat(engine.snapshot()).isEqualTo(before);
    }

    /** The flow has triggered stops, expiries, and cancellations by other clients. */
    @Test
    void everyOrderReportGoesOnlyToItsOwner() {
        Engine engine = new Engine(new LadderProvider().create());
        Map<Long, String> callers = new TreeMap<>();
        Set<Integer> types = new HashSet<>();
        AllCommandsFlow flow = new AllCommandsFlow(1, 10_000);
        for (TimedInput input = flow.next(); input != null; input = flow.next()) {
            List<Result> results = new ArrayList<>();
            engine.fireAll(input.nowNanos()).forEach(fired -> results.add(fired.result()));
            String sender = "dsfm:venue/t" + input.clientId();
            Result own = engine.as(sender).executeAt(input.clientId(), input.nowNanos(), input.command());
            results.add(own);
            own.events(Event.Accepted.class).forEach(accepted -> callers.put(accepted.clientId(), sender));
            for (Result result : results) {
                result.given().events().forEach(event -> assertAudience(event, sender, callers));
                types.addAll(result.types());
            }
        }
        assertThat(types).hasSizeGreaterThanOrEqualTo(EventType.MASS_CANCELLED.code());
    }

    private static void assertAudience(VersionDifference.Event event, String sender, Map<Long, String> callers) {
        String fields =
                Event.decode(event.type(), ByteBuffer.wrap(event.bytes())).toString();
        List<String> parties = Pattern.compile("(?:clientId|senderId)=(-?[0-9]+)")
                .matcher(fields)
                .results()
                .map(id -> callers.getOrDefault(Long.parseLong(id.group(1)), sender))
                .toList();
        Audience expected = switch (parties.size()) {
            case 0 -> Audience.EVERYBODY;
            case 1 -> Audience.named(parties.get(0));
            default -> Audience.FOLLOWERS;
        };
        assertThat(event.audience()).as(fields).isEqualTo(expected);
    }

    @Test
    void aReaderJoinsTheFeedOfADeepBookAtTheSequenceOfItsAnswer() {
        for (StateMachineProvider variant : Variants.all()) {
            Engine engine = withSymbol(variant);
            int levels = Limits.MAX_DEPTH_LEVELS + 5;
            for (int price = 1; price <= levels; price++) {
                engine.execute(7, NewOrder.limit(1, price, Side.SELL, 2, price));
            }
            engine.execute(Venue.FIRST_OPERATOR_CLIENT_ID, new Configure(1, Feed.DEPTH, 1, 1, Limits.MAX_PRICE_TICKS));
            engine.execute(7, NewOrder.limit(1, levels + 1, Side.SELL, 2, 1).until(Long.MAX_VALUE));
            engine.fireAll(Long.MAX_VALUE);

            Answer.Depth start = engine.depth(1, Query.Depth.ALL_LEVELS);
            Map<Long, Answer.Level> asks = new TreeMap<>();
            start.asks().forEach(level -> asks.put(level.priceTicks(), level));
            Result sweep = engine.executeAt(
                    8, Long.MAX_VALUE, NewOrder.market(1, 1, Side.BUY, 21).encode());
            sweep.events(Event.Depth.class)
                    .forEach(depth -> asks.put(depth.level().priceTicks(), depth.level()));
            asks.values().removeIf(level -> level.orders() == 0);

            assertThat(start.sequence()).as("the expiry").isEqualTo(levels + 4);
            assertThat(engine.depth(1, Query.Depth.ALL_LEVELS))
                    .isEqualTo(new Answer.Depth(1, List.of(), List.copyOf(asks.values()), start.sequence() + 1));
        }
    }

    private static Engine withSymbol(StateMachineProvider variant) {
        Engine engine = new Engine(variant.create());
        engine.execute(1, new AddSymbol(1, "X"));
        return engine;
    }

    private static void assertPlays(StateMachineProvider variant, String script) throws IOException {
        assertThat(Script.play(variant::create, machine -> {}, script)).isEqualTo(script);
    }
}
