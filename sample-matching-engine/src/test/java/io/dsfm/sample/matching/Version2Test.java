package io.dsfm.sample.matching;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.sample.matching.domain.AddSymbol;
import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.MassCancel;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Result;
import io.dsfm.sample.matching.harness.TestContext;
import io.dsfm.sample.matching.harness.Variants;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** How later versions relate to version 2, which existing groups keep running. */
class Version2Test {

    static List<StateMachineProvider> variants() {
        return Variants.all();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void version2KeepsItsLimits(StateMachineProvider variant) {
        Engine engine = atVersion2(variant);
        for (int order = 1; order <= 2_000; order++) {
            engine.execute(7, NewOrder.limit(1, order, Side.SELL, 1, 100));
        }

        assertThat(engine.execute(8, NewOrder.market(1, 1, Side.BUY, 900))
                        .reply()
                        .filledLots())
                .isEqualTo(800);
        assertThat(engine.execute(7, new MassCancel(CancelScope.OWN, MassCancel.NO_SYMBOL))
                        .reply()
                        .cancelledLots())
                .isEqualTo(1_000);
        assertThat(engine.ask(new Query.Depth(1, Query.Depth.ALL_LEVELS))).isInstanceOf(Answer.Rejected.class);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aCallerTakesOverTheEarlierOrdersOfItsClientId(StateMachineProvider variant) {
        Engine engine = atVersion2(variant).as("ann");
        engine.execute(7, NewOrder.limit(1, 1, Side.SELL, 5, 100));
        engine.machine().onActiveVersion(3);
        engine.execute(7, new Cancel(1, 1));

        Result trade = engine.as("bob").execute(8, NewOrder.market(1, 1, Side.BUY, 6));

        assertThat(trade.toString())
                .contains(
                        "[ann] own-fill #1 4@100 symbol=1 order=7/1 sell left=0 maker",
                        "[bob] own-fill #1 4@100 symbol=1 order=8/1 buy left=2 taker");
    }

    @ParameterizedTest
    @MethodSource("variants")
    void outputsWithoutAudiencesWorkOnlyOutsideDsfm(StateMachineProvider variant) {
        StateMachine machine = variant.create();
        TestContext context = new TestContext();
        EventTypes outputs = new EventTypes(new ArrayList<>());
        for (String command : List.of("add-symbol 1 X", "buy 1 1 1@5", "sell 1 2 1@5")) {
            machine.execute(
                    context.next(7), ByteBuffer.wrap(variant.textFormat().parseInput(command)), outputs);
        }

        assertThat(outputs.types()).containsExactly(1, 2, 2, 3);
        assertThatThrownBy(() -> machine.execute(new NodeContext(4, 4, 9_000, 7, 3), ByteBuffer.allocate(0), outputs))
                .isInstanceOf(UnsupportedOperationException.class);
    }

    private static Engine atVersion2(StateMachineProvider variant) {
        Engine engine = new Engine(Variants.atVersion2(variant.create()));
        engine.execute(1, new AddSymbol(1, "X"));
        return engine;
    }

    private record NodeContext(long index, long sequence, long timestampNanos, long clientId, int activeVersion)
            implements InputContext {}

    /** Has only the methods of DSFM 1.0. */
    private record EventTypes(List<Integer> types) implements Outputs {
        @Override
        public void reply(byte[] bytes, int offset, int length) {}

        @Override
        public void event(int type, byte[] bytes, int offset, int length) {
            types.add(type);
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {}

        @Override
        public void cancelTimer(long timerId) {}
    }
}
