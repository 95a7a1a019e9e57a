package io.dsfm.sample.matching;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Result;
import io.dsfm.sample.matching.harness.Variants;
import io.dsfm.sample.matching.ladder.LadderProvider;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Trader 1 has more orders than two outputs can report: asks at prices from 101, and a stop order last. */
class MassCancelTest {

    private static final int ORDERS = 2 * Limits.MAX_CANCELS_PER_INPUT + 50;
    private static final long OPERATOR = Venue.FIRST_OPERATOR_CLIENT_ID;
    private static final long LATE = 1_000_000_000_000L;

    static List<StateMachineProvider> variants() {
        return Variants.all();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void noOrderInTheScopeTradesOrTriggersAndEachIsReportedOnce(StateMachineProvider variant) {
        for (String command :
                List.of("mass-cancel own", "mass-cancel own 1", "mass-cancel all 1", "mass-cancel-for 1")) {
            Engine engine = withOrders(variant);

            Result first = engine.submit(command.contains("own") ? 1 : OPERATOR, command);
            engine.submit(1, "sell 1 9000 5@9000");
            Result sweep = engine.submit(2, "buy 1 1 3 market");
            List<Event.Cancelled> reports = new ArrayList<>(first.events(Event.Cancelled.class));
            engine.fireAll(engine.nowNanos())
                    .forEach(step -> reports.addAll(step.result().events(Event.Cancelled.class)));

            assertThat(first.reply().cancelledLots()).isEqualTo(ORDERS);
            assertThat(first.reply().restingLots()).isZero();
            assertThat(sweep.events(Event.Filled.class))
                    .extracting(Event.Filled::maker)
                    .containsExactly(new OrderKey(1, 9_000));
            assertThat(reports).hasSize(ORDERS).doesNotHaveDuplicates();
            assertThat(engine.depth(1, 5).asks()).containsExactly(new Answer.Level(9_000, 2, 1));
            assertThat(engine.timers()).isZero();
        }
    }

    @ParameterizedTest
    @MethodSource("variants")
    void anUnreportedOrderIsGoneButKeepsItsId(StateMachineProvider variant) {
        Engine engine = withOrders(variant);
        engine.submit(1, "mass-cancel own");

        assertThat(code(engine, "cancel 1000")).isEqualTo(RejectCode.UNKNOWN_ORDER);
        assertThat(code(engine, "replace 1000 1@1")).isEqualTo(RejectCode.UNKNOWN_ORDER);
        assertThat(code(engine, "buy 1 1 1@9000 post-only")).isEqualTo(RejectCode.NONE);
        assertThat(code(engine, "buy 1 1000 1@1")).isEqualTo(RejectCode.DUPLICATE_ORDER_ID);
        assertThat(engine.fire(1_000, engine.nowNanos()).result().events()).isEmpty();
        engine.fireAll(engine.nowNanos());
        assertThat(code(engine, "buy 1 1000 1@1")).isEqualTo(RejectCode.NONE);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void theFeedShowsTheEmptiedLevelsAtOnce(StateMachineProvider variant) {
        Result first = withOrders(variant).submit(1, "mass-cancel own");

        assertThat(first.events(Event.Depth.class))
                .hasSize(ORDERS - 1)
                .allMatch(depth -> depth.level().orders() == 0);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void beyondItsLimitTheFeedCatchesUpWithTheLastReport(StateMachineProvider variant) {
        Engine engine = withOrders(variant);
        engine.submit(OPERATOR, "configure 1 step 1 band 1-90000 feed depth");
        for (int level = 0; level < Limits.MAX_LEVELS_PER_MASS_CANCEL; level++) {
            engine.execute(1, NewOrder.limit(1, ORDERS + 1 + level, Side.SELL, 1, 90_000 - level));
        }
        Map<Long, Answer.Level> copy = new TreeMap<>();
        engine.depth(1, Query.Depth.ALL_LEVELS).asks().forEach(level -> copy.put(level.priceTicks(), level));

        Result first = engine.submit(1, "mass-cancel own");
        List<Result> results = new ArrayList<>(List.of(first, engine.submit(2, "sell 1 1 4@1300")));
        engine.fireAll(engine.nowNanos()).forEach(step -> results.add(step.result()));
        results.stream()
                .flatMap(result -> result.events(Event.Depth.class).stream())
                .forEach(depth -> copy.put(depth.level().priceTicks(), depth.level()));

        assertThat(first.events(Event.Depth.class)).hasSize(Limits.MAX_LEVELS_PER_MASS_CANCEL);
        assertThat(first.events(Event.TopOfBook.class)).containsExactly(new Event.TopOfBook(1, 0, 0, 0, 0));
        assertThat(copy.values())
                .filteredOn(level -> level.orders() > 0)
                .containsExactly(new Answer.Level(1_300, 4, 1));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void theReportsSurviveASnapshot(StateMachineProvider variant) throws IOException {
        Engine engine = withOrders(variant);
        engine.submit(1, "mass-cancel own");
        Engine restored = engine.fork(variant.create());
        restored.restore(engine.snapshot());

        for (int step = 0; step < 2; step++) {
            assertThat(restored.digest()).isEqualTo(engine.digest());
            assertThat(reportingStep(restored).isSameAs(reportingStep(engine))).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aMassCancelWithoutOrdersIsReportedToo(StateMachineProvider variant) {
        assertThat(withOrders(variant).submit(2, "mass-cancel own").events())
                .containsExactly(new Event.MassCancelled(2, 2, 0, 0));
    }

    @Test
    void aRollbackUndoesReportsAndOperators() {
        Engine engine = withOrders(new LadderProvider());
        Revertible revertible = (Revertible) engine.machine();
        List<Runnable> inputs = List.of(
                () -> engine.submit(2, "sell 1 1 1 market stop 5"),
                () -> engine.submit(OPERATOR, "add-operator ops"),
                () -> engine.submit(1, "mass-cancel own"),
                () -> reportingStep(engine),
                () -> engine.as("ops").submit(3, "add-operator ann"),
                () -> engine.as("ann").submit(3, "remove-operator ops"),
                () -> reportingStep(engine));
        List<byte[]> snapshots = new ArrayList<>();
        for (Runnable input : inputs) {
            revertible.mark(snapshots.size());
            snapshots.add(engine.snapshot());
            input.run();
        }
        revertible.forgetBefore(2);

        for (int point = inputs.size() - 1; point >= 2; point--) {
            revertible.revertTo(point);
            assertThat(engine.snapshot()).as("point %s", point).isEqualTo(snapshots.get(point));
        }
    }

    private static Result reportingStep(Engine engine) {
        return engine.fire(Venue.REPORTING_TIMER_ID, engine.nowNanos()).result();
    }

    private static RejectCode code(Engine engine, String command) {
        return engine.submit(1, command).reply().code();
    }

    private static Engine withOrders(StateMachineProvider variant) {
        Engine engine = new Engine(variant.create());
        engine.submit(OPERATOR, "add-symbol 1 X");
        engine.submit(OPERATOR, "configure 1 step 1 band 1-9000 feed depth");
        for (int order = 1; order < ORDERS; order++) {
            engine.execute(
                    1, NewOrder.limit(1, order, Side.SELL, 1, 100 + order).until(LATE));
        }
        engine.execute(1, NewOrder.stop(1, ORDERS, Side.BUY, 1, 100));
        return engine;
    }
}
