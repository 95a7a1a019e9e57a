package io.dsfm.sample.matching;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.Reply;
import io.dsfm.sample.matching.flow.AllCommandsFlow;
import io.dsfm.sample.matching.flow.TimedInput;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Result;
import io.dsfm.sample.matching.harness.Variants;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** How version 4 relates to version 3, which existing groups keep running. */
class Version3Test {

    static List<StateMachineProvider> variants() {
        return Variants.all();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aShadowFindsOnlyIntendedDifferences(StateMachineProvider variant) throws IOException {
        for (int version = 2; version <= 3; version++) {
            Engine earlier = new Engine(variant.create());
            earlier.machine().onActiveVersion(version);
            Engine later = new Engine(variant.create());
            AllCommandsFlow flow = new AllCommandsFlow(version, 5_000);
            for (TimedInput input = flow.next(); input != null; input = flow.next()) {
                Result old = earlier.executeAt(input.clientId(), input.nowNanos(), input.command());
                Result now = later.executeAt(input.clientId(), input.nowNanos(), input.command());
                if (old.given().equals(now.given())) {
                    continue;
                }

                Intent intent = variant.intentOf(
                        new VersionDifference(version, false, 0, input.command(), old.given(), now.given()));

                assertThat(intent).as("earlier:%n%slater:%n%s", old, now).isNotEqualTo(Intent.UNINTENDED);
                if (intent == Intent.INTENDED) {
                    later.machine().onActiveVersion(version);
                    later.restore(earlier.snapshot());
                    later.machine().onActiveVersion(4);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("variants")
    void anotherFillIsNotIntended(StateMachineProvider variant) {
        String sell = "sell 1 2 5@500";
        Engine earlier = withOrder(variant);
        Engine later = withOrder(variant);
        later.machine().onActiveVersion(4);
        later.submit(7, "cancel 1 1");

        VersionDifference difference = new VersionDifference(
                3,
                false,
                0,
                variant.textFormat().parseInput(sell),
                earlier.submit(8, sell).given(),
                later.submit(8, sell).given());

        assertThat(variant.intentOf(difference)).isEqualTo(Intent.UNINTENDED);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void version3KnowsNeitherOperatorsNorTheNewMessages(StateMachineProvider variant) {
        Engine engine = withOrder(variant);

        assertThat(engine.submit(7, "replace-total 1 5@500").reply())
                .isEqualTo(new Reply(null, RejectCode.UNKNOWN_CODE, 0, 0, 0, 0, 0));
        assertThat(engine.ask(new Query.OpenOrders()))
                .isEqualTo(new Answer.Rejected((byte) 0, RejectCode.UNKNOWN_CODE));
        assertThat(engine.submit(7, "halt 1").reply().isAccepted()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void anActivationThatIsRolledBackChangesNothing(StateMachineProvider variant) {
        Engine engine = withOrder(variant);
        byte[] before = engine.snapshot();

        engine.machine().onActiveVersion(4);
        engine.snapshot();
        engine.machine().onActiveVersion(3);

        assertThat(engine.snapshot()).isEqualTo(before);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void anEarlierOrderKeepsItsOwnerButHasNoKnownTotal(StateMachineProvider variant) throws IOException {
        Engine earlier = withOrder(variant);
        earlier.machine().onActiveVersion(4);
        Engine engine = earlier.with(variant.create());
        engine.restore(earlier.snapshot());
        engine.as("bob").submit(8, "sell 1 1 3@500");
        engine.as("ann").submit(9, "replace 1 4@499");

        assertThat(engine.submit(9, "replace-total 1 8@499").reply().code()).isEqualTo(RejectCode.FILLED_UNKNOWN);
        assertThat(((Answer.OpenOrders) engine.askAs("ann", new Query.OpenOrders())).orders())
                .extracting(Answer.OpenOrder::totalLots)
                .containsExactly(Answer.OpenOrder.UNKNOWN_LOTS);
        assertThat(engine.as("").submit(7, "cancel 1").reply().code()).isEqualTo(RejectCode.FOREIGN_CLIENT_ID);
    }

    private static Engine withOrder(StateMachineProvider variant) {
        Engine engine = new Engine(variant.create()).as("ann");
        engine.machine().onActiveVersion(3);
        engine.submit(7, "add-symbol 1 X");
        engine.submit(7, "buy 1 1 10@500");
        return engine;
    }
}
