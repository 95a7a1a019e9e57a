package io.dsfm.sample.matching;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Result;
import io.dsfm.sample.matching.harness.Variants;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** How far one incoming order gets through many makers and through iceberg orders. */
class SweepAndIcebergTest {

    private static final long LATE = 1_000_000_000_000L;

    static List<StateMachineProvider> variants() {
        return Variants.all();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void anIcebergThatDisplaysOneLotCapsNoOrder(StateMachineProvider variant) {
        Engine engine = withSymbol(variant);
        engine.submit(1, "sell 1 1 50000@501");
        engine.submit(1, "sell 1 2 100000@500 display 1");

        for (String buy : List.of("buy 1 1 1000@510", "buy 1 2 1000@510 fok", "buy 1 3 1000 market stop 500")) {
            assertThat(engine.submit(2, buy).events(Event.Filled.class))
                    .extracting(Event.Filled::lots)
                    .containsExactly(1_000L);
        }
    }

    /** Peak by peak, this would take hours. */
    @ParameterizedTest
    @MethodSource("variants")
    void theCostDoesNotDependOnTheNumberOfPeaks(StateMachineProvider variant) {
        Engine engine = withSymbol(variant);
        for (int round = 0; round < 1_000; round++) {
            engine.submit(1, "sell 1 1 1000000000@500 display 1");
            engine.submit(1, "sell 1 2 1000000000@500 display 2");
            engine.submit(1, "sell 1 3 7@500 display 3");

            assertThat(engine.submit(2, "buy 1 1 1000000000@500 fok").events(Event.Filled.class))
                    .extracting(Event.Filled::lots)
                    .containsExactly(333_333_331L, 666_666_662L, 7L);
            engine.submit(1, "mass-cancel own");
        }
    }

    /** Version 3 matches peak by peak, and these orders stay within its limit. */
    @ParameterizedTest
    @MethodSource("variants")
    void everyMakerGetsWhatItWouldGetPeakByPeak(StateMachineProvider variant) {
        Engine merged = withSymbol(variant);
        Engine peakByPeak = withSymbol(variant);
        peakByPeak.machine().onActiveVersion(3);
        Random random = new Random(1);
        for (int order = 1; order <= 5_000; order++) {
            int lots = 1 + random.nextInt(40);
            String command = random.nextInt(3) > 0
                    ? "sell 1 " + order + " " + lots + "@" + (100 + random.nextInt(2)) + " display "
                            + Math.min(lots, 1 + random.nextInt(9))
                    : "buy 1 " + order + " " + (1 + random.nextInt(95)) + "@101"
                            + List.of(" ioc", " fok").get(random.nextInt(2))
                            + List.of("", "", " cancel-oldest", " cancel-newest")
                                    .get(random.nextInt(4));
            long client = 1L + random.nextInt(9);

            Result actual = merged.submit(client, command);
            Result expected = peakByPeak.submit(client, command);

            assertThat(actual.reply()).as(command).isEqualTo(expected.reply());
            assertThat(actual.events(Event.Filled.class))
                    .as(command)
                    .extracting(fill -> Map.entry(fill.maker(), fill.lots()))
                    .isEqualTo(lotsByMaker(expected));
            assertThat(merged.depth(1, 2)).as(command).isEqualTo(peakByPeak.depth(1, 2));
        }
    }

    private static List<Map.Entry<OrderKey, Long>> lotsByMaker(Result result) {
        Map<OrderKey, Long> lots = new LinkedHashMap<>();
        result.events(Event.Filled.class).forEach(fill -> lots.merge(fill.maker(), fill.lots(), Long::sum));
        return List.copyOf(lots.entrySet());
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aFillOrKillOrderTradesWithAsManyMakersAsItMayVisitOrWithNone(StateMachineProvider variant) {
        Engine engine = withSymbol(variant);
        int most = Limits.MAX_VISITS_PER_ORDER;
        for (int order = 1; order <= most + 1; order++) {
            engine.execute(1, NewOrder.limit(1, order, Side.SELL, 1, 100 + order / 7));
        }

        assertThat(engine.submit(2, "buy 1 1 " + (most + 1) + " market fok").events(Event.Filled.class))
                .isEmpty();
        assertThat(engine.submit(2, "buy 1 1 " + most + " market fok").events(Event.Filled.class))
                .hasSize(most);
    }

    /** Every maker has a timer and a level of its own, and every report has the longest name. */
    @ParameterizedTest
    @MethodSource("variants")
    void theLargestOutputFitsIntoTheDeclaredRoom(StateMachineProvider variant) {
        Engine engine = withSymbol(variant);
        engine.submit(Venue.FIRST_OPERATOR_CLIENT_ID, "configure 1 step 1 band 1-1000000 feed depth");
        engine.as("x".repeat(Limits.MAX_CALLER_CHARS));
        int visits = Limits.MAX_VISITS_BEFORE_TRIGGER - 1 + Limits.MAX_VISITS_PER_ORDER;
        for (int order = 1; order <= visits + 1; order++) {
            engine.execute(
                    1, NewOrder.limit(1, order, Side.SELL, 1, 100 + order).until(LATE));
        }
        for (int stop = 1; stop < Limits.MAX_TRIGGERS_PER_INPUT; stop++) {
            engine.submit(1, "buy 1 " + (100_000 + stop) + " 1@" + stop + " stop 100 until " + LATE);
        }
        engine.submit(1, "buy 1 200000 1000000 market stop 100 until " + LATE);

        Result result = engine.submit(1, "buy 1 200001 " + (Limits.MAX_VISITS_BEFORE_TRIGGER - 1) + " market");

        assertThat(result.events(Event.Triggered.class)).hasSize(Limits.MAX_TRIGGERS_PER_INPUT);
        assertThat(result.events(Event.Filled.class)).hasSize(visits);
        assertThat(result.countedBytes())
                .isBetween(7_900_000, variant.outputBytes(MatchingApplication.SPECIFICATION_VERSION));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aLongSweepLeavesTheStopOrdersToATimer(StateMachineProvider variant) {
        Engine engine = withSymbol(variant);
        engine.submit(2, "buy 1 1 1 market stop 100");
        for (int order = 1; order <= Limits.MAX_VISITS_BEFORE_TRIGGER; order++) {
            engine.execute(1, NewOrder.limit(1, order, Side.SELL, 1, 100));
        }

        assertThat(engine.submit(2, "buy 1 2 1000000 market").events(Event.Triggered.class))
                .isEmpty();
        assertThat(engine.fireNext(engine.nowNanos()).orElseThrow().result().events(Event.Triggered.class))
                .hasSize(1);
    }

    private static Engine withSymbol(StateMachineProvider variant) {
        Engine engine = new Engine(variant.create());
        engine.submit(1, "add-symbol 1 X");
        return engine;
    }
}
