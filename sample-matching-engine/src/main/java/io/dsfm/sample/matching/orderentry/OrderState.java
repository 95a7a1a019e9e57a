package io.dsfm.sample.matching.orderentry;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * An order as its trader sees it, for storing and importing.
 *
 * @param id the engine's order id and the OrderID; negative if the order never reached the engine
 * @param clOrdId that of the last accepted request
 * @param status an OrdStatus
 * @param terms null only if the order was rejected for them
 * @param filledAmount the sum of price times lots over its fills
 * @param changedNanos the log time of its last event, or 0
 * @param deadlineNanos the end of its trading day, or 0
 */
public record OrderState(
        long id,
        Labels labels,
        String clOrdId,
        char status,
        @Nullable Terms terms,
        long filledLots,
        BigDecimal filledAmount,
        long changedNanos,
        long deadlineNanos) {

    public OrderState {
        FixText.requireValue(clOrdId);
        Decoder.require(status > ' ' && (terms != null || status == FixText.REJECTED), "status");
    }

    void write(Encoder out) {
        out.number(id);
        labels.write(out);
        out.text(clOrdId).code(status);
        Terms.write(terms, out);
        out.number(filledLots).decimal(filledAmount).number(changedNanos).number(deadlineNanos);
    }

    static OrderState read(Decoder in) {
        return new OrderState(
                in.number(),
                Labels.read(in),
                in.text(),
                (char) in.code(),
                Terms.read(in),
                in.number(),
                in.decimal(),
                in.number(),
                in.number());
    }
}
