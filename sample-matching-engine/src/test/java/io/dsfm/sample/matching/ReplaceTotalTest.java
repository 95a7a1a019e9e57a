package io.dsfm.sample.matching;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Variants;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Trader 1 has bid for 100 lots, of which 60 have been filled: 10 as the taker and 50 as the maker. */
class ReplaceTotalTest {

    static List<StateMachineProvider> variants() {
        return Variants.withOracle();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aLowerTotalLeavesWhatIsNotFilledYet(StateMachineProvider variant) {
        Engine engine = partlyFilled(variant);

        assertThat(engine.submit(1, "replace-total 17 80@500").events()).containsExactly(replaced(500, 20, true));
        assertThat(engine.submit(2, "sell 1 3 100@500").reply().filledLots()).isEqualTo(20);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void onlyAHigherTotalOrAnotherPriceLosesThePriority(StateMachineProvider variant) {
        Engine engine = partlyFilled(variant);

        assertThat(engine.submit(1, "replace-total 17 100@500").events()).containsExactly(replaced(500, 40, true));
        assertThat(engine.submit(1, "replace-total 17 101@500").events()).containsExactly(replaced(500, 41, false));
        assertThat(engine.submit(1, "replace-total 17 61@499").events()).containsExactly(replaced(499, 1, false));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aTotalThatIsFilledEndsTheOrder(StateMachineProvider variant) {
        for (String size : List.of("60@500", "1@7")) {
            assertThat(partlyFilled(variant)
                            .submit(1, "replace-total 17 " + size)
                            .events())
                    .containsExactly(
                            new Event.Cancelled(new OrderKey(1, 17), 40, 0, 1, Side.BUY, CancelReason.TOTAL_FILLED));
        }
    }

    @ParameterizedTest
    @MethodSource("variants")
    void theFilledQuantitySurvivesAPlainReplaceAndASnapshot(StateMachineProvider variant) throws IOException {
        Engine engine = partlyFilled(variant);
        assertThat(engine.submit(1, "replace 17 80@500").events()).containsExactly(replaced(500, 80, false));
        Engine restored = engine.fork(variant.create());
        restored.restore(engine.snapshot());

        assertThat(restored.submit(1, "replace-total 17 70@500").events()).containsExactly(replaced(500, 10, true));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aWaitingOrderIsRejected(StateMachineProvider variant) {
        Engine engine = partlyFilled(variant);
        engine.submit(1, "buy 1 18 5@900 stop 900");

        assertThat(engine.submit(1, "replace-total 18 4@900").reply().code()).isEqualTo(RejectCode.ORDER_WAITS);
    }

    private static Event replaced(long priceTicks, long leftLots, boolean keepsPlace) {
        return new Event.Replaced(new OrderKey(1, 17), priceTicks, leftLots, 1, Side.BUY, keepsPlace);
    }

    private static Engine partlyFilled(StateMachineProvider variant) {
        Engine engine = new Engine(variant.create());
        engine.submit(1, "add-symbol 1 X");
        engine.submit(2, "sell 1 1 10@500");
        engine.submit(1, "buy 1 17 100@500");
        engine.submit(2, "sell 1 2 50@500");
        return engine;
    }
}
