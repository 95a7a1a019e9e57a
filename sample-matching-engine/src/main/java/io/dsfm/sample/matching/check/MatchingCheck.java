package io.dsfm.sample.matching.check;

import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.Reply;
import io.dsfm.sample.matching.flow.GeneratedFlow;
import io.dsfm.sample.matching.flow.OrderFlow;
import io.dsfm.statemachine.testkit.FaultCheck;
import io.dsfm.statemachine.testkit.InputSource;
import io.dsfm.statemachine.testkit.SeededRandom;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import io.dsfm.statemachine.testkit.TestKit;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Several traders send realistic order flows to the same symbols, and ask for the books. */
final class MatchingCheck implements FaultCheck {

    private static final int TRADERS = 6;
    private static final int RESTING_ORDERS_PER_TRADER = 100;
    private static final int LEVELS_MAX = 20;

    @Override
    public TestKit kit() {
        return StateMachineTestKit.discover(MatchingApplication.NAME)
                .inputs(Traders::new)
                .queries(() -> MatchingCheck::query)
                .rejections(reply -> !Reply.decode(ByteBuffer.wrap(reply)).isAccepted());
    }

    private static byte[] query(SeededRandom random) {
        int symbol = 1 + random.below(GeneratedFlow.DEFAULT_SYMBOLS);
        List<Query> queries = List.of(
                new Query.Depth(symbol, 1 + random.below(LEVELS_MAX)), new Query.Counts(), new Query.Report(symbol));
        return queries.get(random.below(queries.size())).encode();
    }

    /** An order belongs to its client, so each flow has a client of its own. */
    private static final class Traders implements InputSource {

        private final List<OrderFlow> flows = new ArrayList<>();
        private int trader;

        @Override
        public byte[] next(SeededRandom random) {
            while (flows.size() < TRADERS) {
                flows.add(new GeneratedFlow(
                        random.nextLong(), Long.MAX_VALUE, GeneratedFlow.DEFAULT_SYMBOLS, RESTING_ORDERS_PER_TRADER));
            }
            trader = random.below(TRADERS);
            return Objects.requireNonNull(flows.get(trader).next());
        }

        @Override
        public long clientId(SeededRandom random) {
            return 1L + trader;
        }
    }
}
