package io.dsfm.sample.matching.fix.legacy;

import io.dsfm.sample.matching.orderentry.Labels;
import io.dsfm.sample.matching.orderentry.OrderState;
import java.io.Serializable;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** Its id is 0 if it never reached the engine. */
public record Order(
        long id,
        String symbol,
        char side,
        String clOrdId,
        char status,
        @Nullable Terms terms,
        long filledLots,
        BigDecimal filledAmount,
        long changedNanos)
        implements Serializable {

    public OrderState toCurrent(long currentId) {
        Labels labels = new Labels(symbol, String.valueOf(side), "", terms == null ? "" : terms.timeInForceCode());
        return new OrderState(
                currentId,
                labels,
                clOrdId,
                status,
                terms == null ? null : terms.toCurrent(),
                filledLots,
                filledAmount,
                changedNanos,
                0);
    }
}
