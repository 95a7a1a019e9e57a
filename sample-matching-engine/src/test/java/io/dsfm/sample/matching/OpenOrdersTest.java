package io.dsfm.sample.matching;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Variants;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** How a trader lists its orders. */
class OpenOrdersTest {

    static List<StateMachineProvider> variants() {
        return Variants.withOracle();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aTraderSeesAllOfItsOrdersAndAnAnonymousQueryOnlyWhatTheBookDisplays(StateMachineProvider variant) {
        Engine engine = withSymbol(variant);
        for (String owner : List.of("", "ann")) {
            engine.as(owner).submit(5, "sell 1 9 10 market stop 400");
            engine.submit(5, "buy 1 7 100@500 display 20");
        }
        engine.as("").submit(6, "sell 1 1 25@500");

        assertThat(list(engine, "ann", "orders")).isEqualTo("""
                orders trader=-1 sequence=6 listed=2
                order -1/7 buy symbol=1 95@500 shown=15 display=20 type=limit total=100 filled=5
                order -1/9 sell symbol=1 10@0 waits-for=400 type=stop total=10 filled=0""");
        assertThat(list(engine, "", "orders 5")).isEqualTo("""
                orders trader=5 sequence=6 listed=1 displayed-part-only
                order 5/7 buy symbol=1 20@500 type=limit total=40 filled=20""");
        assertThat(list(engine, "dsfm:venue/n1", "orders -1")).isEqualTo(list(engine, "ann", "orders"));
        assertThat(list(engine, "bob", "orders")).isEqualTo("orders trader=0 sequence=6 listed=0");
        assertThat(list(engine, "bob", "orders 5")).isEqualTo("rejected query NOT_OPERATOR");
        assertThat(list(engine, "", "orders")).isEqualTo("rejected query UNKNOWN_TRADER");
    }

    @ParameterizedTest
    @MethodSource("variants")
    void aPageContinuesAfterAnOrderThatIsGone(StateMachineProvider variant) {
        Engine engine = withSymbol(variant).as("ann");
        int page = Limits.MAX_LISTED_ORDERS;
        engine.submit(5, "add-symbol 2 Y");
        engine.submit(5, "buy 2 1 1@1");
        for (int order = page + 2; order >= 2; order--) {
            engine.execute(5, NewOrder.limit(1, order, Side.BUY, 1, order));
        }

        Answer.OpenOrders first = (Answer.OpenOrders) engine.askAs("ann", new Query.OpenOrders());
        engine.submit(5, "cancel " + (page + 1));
        Answer.OpenOrders second = (Answer.OpenOrders) engine.askAs("ann", first.nextPage());

        assertThat(first.orders()).hasSize(page);
        assertThat(first.hasMore()).isTrue();
        assertThat(second.orders())
                .extracting(open -> open.order().key().orderId())
                .containsExactly(page + 2L, 1L);
        assertThat(second.hasMore()).isFalse();
        assertThat(second.sequence()).isEqualTo(first.sequence() + 1);
    }

    private static String list(Engine engine, String caller, String text) {
        byte[] query = MatchingApplication.TEXT_FORMAT.parseQuery(text);
        byte[] answer = engine.machine().query(caller, ByteBuffer.wrap(query));
        return MatchingApplication.TEXT_FORMAT.formatAnswer(ByteBuffer.wrap(answer));
    }

    private static Engine withSymbol(StateMachineProvider variant) {
        Engine engine = new Engine(variant.create());
        engine.submit(1, "add-symbol 1 X");
        return engine;
    }
}
