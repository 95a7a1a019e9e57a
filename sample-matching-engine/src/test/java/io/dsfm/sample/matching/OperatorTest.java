package io.dsfm.sample.matching;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.Report;
import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Script;
import io.dsfm.sample.matching.harness.Variants;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Who may run the venue, and what the others cannot do or see. */
class OperatorTest {

    private static final long FIRST = Venue.FIRST_OPERATOR_CLIENT_ID;
    private static final String NODE = "dsfm:venue/n1";
    private static final List<String> RESTRICTED = List.of(
            "halt 1",
            "open 1",
            "close 1",
            "configure 1 step 1 band 1-9 feed top",
            "mass-cancel all 1",
            "cancel-for 5 1",
            "mass-cancel-for 5",
            "remove-operator ann",
            "add-operator ann");

    static List<StateMachineProvider> variants() {
        return Variants.withOracle();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void untilOneIsNamedOnlyANodeAndTheReservedClientAreOperators(StateMachineProvider variant) {
        for (String command : RESTRICTED) {
            assertThat(isAllowed(withSymbol(variant), 5, command)).as(command).isFalse();
            assertThat(isAllowed(withSymbol(variant).as("ann"), FIRST, command))
                    .as(command)
                    .isFalse();
            assertThat(isAllowed(withSymbol(variant).as("dsfm:shop"), 5, command))
                    .as(command)
                    .isFalse();
            assertThat(isAllowed(withSymbol(variant), FIRST, command))
                    .as(command)
                    .isTrue();
            assertThat(isAllowed(withSymbol(variant).as(NODE), 5, command))
                    .as(command)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("variants")
    void afterwardsOnlyTheNamedAre(StateMachineProvider variant) {
        Engine engine = withSymbol(variant);
        engine.submit(FIRST, "add-operator ops");

        assertThat(isAllowed(engine, FIRST, "halt 1")).isFalse();
        assertThat(isAllowed(engine.as(NODE), 5, "halt 1")).isFalse();
        assertThat(isAllowed(engine.as("ann"), 5, "add-symbol 2 Y")).isFalse();
        assertThat(isAllowed(engine.as("ops"), 5, "add-symbol 2 Y")).isTrue();
        assertThat(engine.submit(5, "remove-operator ops").reply().code()).isEqualTo(RejectCode.OWN_REMOVAL);
        assertThat(engine.submit(5, "remove-operator ann").reply().code()).isEqualTo(RejectCode.UNKNOWN_OPERATOR);
        engine.submit(5, "add-operator ann");
        engine.as("ann").submit(5, "remove-operator ops");
        assertThat(isAllowed(engine.as("ops"), 5, "halt 1")).isFalse();
        assertThat(engine.askAs("ann", new Query.Operators())).isEqualTo(new Answer.Operators(List.of("ann")));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aMisspelledFirstOperatorCanBeCorrectedUntilANamedOneActs(StateMachineProvider variant) throws IOException {
        for (String first : List.of("", NODE)) {
            Engine before = withSymbol(variant);
            before.as(first).submit(FIRST, "add-operator opz");
            before.as("opz").submit(5, "buy 1 1 1@1");
            Engine engine = before.fork(variant.create());
            engine.restore(before.snapshot());

            assertThat(isAllowed(engine.as("ann"), FIRST, "add-operator ann")).isFalse();
            assertThat(isAllowed(engine.as(first), FIRST, "halt 1")).isFalse();
            assertThat(isAllowed(engine, FIRST, "add-operator ops")).isTrue();
            engine.as("ops").submit(5, "remove-operator opz");

            assertThat(isAllowed(engine.as(first), FIRST, "add-operator ann")).isFalse();
            assertThat(engine.askAs("ops", new Query.Operators())).isEqualTo(new Answer.Operators(List.of("ops")));
        }
    }

    @ParameterizedTest
    @MethodSource("variants")
    void anOperatorCannotHandOverToAMisspelledName(StateMachineProvider variant) {
        Engine engine = withSymbol(variant);
        engine.submit(FIRST, "add-operator ops");
        engine.as("ops").submit(5, "add-operator anm");

        assertThat(engine.submit(5, "remove-operator ops").reply().code()).isEqualTo(RejectCode.OWN_REMOVAL);
        assertThat(isAllowed(engine, 5, "halt 1")).isTrue();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void anOperatorCancelsForATraderThatItKnowsByName(StateMachineProvider variant) throws IOException {
        assertPlays(variant, """
                911> add-operator ops
                  [#911] operator-set by=911 added ops
                  accepted add-operator
                as ops
                5> add-symbol 1 X
                  everybody symbol-added 1 X
                  accepted add-symbol symbol=1
                as ann
                5> buy 1 17 10@500
                  [ann] accepted -1/17 buy symbol=1 10@500
                  accepted new-order order=17 filled=0 resting=10 cancelled=0
                5> buy 1 18 10@400
                  [ann] accepted -1/18 buy symbol=1 10@400
                  accepted new-order order=18 filled=0 resting=10 cancelled=0
                ? trader ann
                  rejected query NOT_OPERATOR
                as ops
                ? trader ann
                  trader -1
                ? trader bob
                  rejected query UNKNOWN_TRADER
                5> cancel-for -1 17
                  [ann] cancelled -1/17 buy symbol=1 lots=10 left=0 operator
                  accepted cancel-for order=17 filled=0 resting=0 cancelled=10
                5> mass-cancel-for -1
                  [ops] mass-cancelled by=-2 owner=-1 symbol=all orders=1
                  [ann] cancelled -1/18 buy symbol=1 lots=10 left=0 mass-cancel
                  accepted mass-cancel-for symbol=0 cancelled-orders=1
                """);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void callersAndAnAnonymousClientWithOneClientIdAreSeparateTraders(StateMachineProvider variant) {
        Engine engine = withSymbol(variant);
        List<String> senders = List.of("", "ann", "bob");
        for (String sender : senders) {
            assertThat(engine.as(sender).submit(5, "mass-cancel own").reply().cancelledLots())
                    .isZero();
            assertThat(engine.submit(5, "cancel 1").reply().code()).isEqualTo(RejectCode.UNKNOWN_ORDER);
            engine.submit(5, "buy 1 1 10@500");
        }

        for (String sender : senders) {
            assertThat(engine.as(sender).submit(5, "mass-cancel own").reply().cancelledLots())
                    .isEqualTo(1);
        }
    }

    @ParameterizedTest
    @MethodSource("variants")
    void stopOrdersAndHiddenLotsChangeNoAnswerToAnotherTrader(StateMachineProvider variant) {
        Engine plain = withSymbol(variant);
        Engine secretive = withSymbol(variant);
        for (String owner : List.of("", "ann")) {
            plain.as(owner).submit(5, "buy 1 1 10@500");
            secretive.as(owner).submit(5, "buy 1 1 9000@500 display 10");
        }
        for (String owner : List.of("", "ann")) {
            secretive.as(owner).submit(5, "sell 1 2 10 market stop 400");
        }

        for (String caller : List.of("", "bob")) {
            for (String text : List.of(
                    "counters", "report 1", "depth 1 all", "order 5 1", "order 5 2", "order -1 2", "orders -1")) {
                byte[] query = MatchingApplication.TEXT_FORMAT.parseQuery(text);
                assertThat(secretive.machine().query(caller, ByteBuffer.wrap(query)))
                        .as(text)
                        .isEqualTo(plain.machine().query(caller, ByteBuffer.wrap(query)));
            }
        }
        assertThat(((Report) secretive.askAs(NODE, new Query.Report(1))).waitingSells())
                .isEqualTo(2);
    }

    private static boolean isAllowed(Engine engine, long clientId, String command) {
        return engine.submit(clientId, command).reply().code() != RejectCode.NOT_OPERATOR;
    }

    private static Engine withSymbol(StateMachineProvider variant) {
        Engine engine = new Engine(variant.create());
        engine.submit(1, "add-symbol 1 X");
        return engine;
    }

    private static void assertPlays(StateMachineProvider variant, String script) throws IOException {
        assertThat(Script.play(variant::create, machine -> {}, script)).isEqualTo(script);
    }
}
