package io.dsfm.sample.matching;

import io.dsfm.sample.matching.domain.AddSymbol;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.flow.TimedInput;
import io.dsfm.sample.matching.harness.Differential;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Variants;
import io.dsfm.sample.matching.ladder.LadderProvider;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the variants and the oracle where the limit on visits falls at the end of a level with iceberg orders. */
@Tag("slow")
class VisitLimitDifferentialTest {

    private static final int SYMBOL = 1;
    private static final int ICEBERGS = 5;
    private static final long ICEBERG_LOTS = 100;

    @ParameterizedTest
    @ValueSource(ints = {Limits.MAX_VISITS_PER_ORDER, Limits.MAX_VISITS_PER_ORDER + 1})
    void variantsAgreeOnTheHiddenQuantityAtTheLimit(int makers) throws IOException {
        Differential differential =
                new Differential(Variants.withOracle(), Long.MAX_VALUE, () -> {}, "VisitLimitDifferentialTest");
        byte[] book = book(makers);
        for (Engine engine : differential.engines()) {
            engine.restore(book);
        }
        Differential.Mark full = differential.mark();
        long allLots = makers - ICEBERGS + ICEBERGS * ICEBERG_LOTS;

        for (long lots : List.of(allLots - ICEBERG_LOTS, allLots + 1)) {
            for (NewOrder order :
                    List.of(NewOrder.limit(SYMBOL, 1, Side.BUY, lots, 3), NewOrder.fok(SYMBOL, 1, Side.BUY, lots, 3))) {
                differential.execute(new TimedInput(2, 1, false, order.encode()));
                differential.rollBack(full);
            }
        }
    }

    /** A snapshot with that many makers at two prices, of which the last are iceberg orders, and one more behind them. */
    private static byte[] book(int makers) {
        Engine engine = new Engine(new LadderProvider().create());
        engine.execute(1, new AddSymbol(SYMBOL, "S"));
        for (int orderId = 1; orderId <= makers - ICEBERGS; orderId++) {
            engine.execute(1, NewOrder.limit(SYMBOL, orderId, Side.SELL, 1, 1));
        }
        for (int peak = 1; peak <= ICEBERGS; peak++) {
            engine.execute(
                    3, NewOrder.limit(SYMBOL, peak, Side.SELL, ICEBERG_LOTS, 2).withDisplay(peak));
        }
        engine.execute(4, NewOrder.limit(SYMBOL, 1, Side.SELL, 1, 3));
        return engine.snapshot();
    }
}
