package io.dsfm.demo.drill;

import io.dsfm.sample.matching.domain.CommandType;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.Side;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bugs of the {@code faulty} variant. Each is triggered by one specific order id. */
public enum InjectedFault {
    /** Throws an exception. */
    THROWS(0, "makes the variant throw"),
    /** Never returns. */
    LOOPS(1, "makes the variant hang"),
    /** Fills one lot too few. */
    FILLS_WRONGLY(2, "makes the variant fill wrongly");

    private static final List<InjectedFault> ALL = List.of(values());
    static final int QUANTITY_OFFSET = 24;
    private static final int ORDER_ID_OFFSET = 8;
    private static final int SYMBOL = 1;
    private static final long QUANTITY_LOTS = 5;
    /** Higher than any order id in a generated flow. */
    private static final long FIRST_ORDER_ID = 1L << 40;

    private static final long PRICE_TICKS = 9_000_000;

    private final long orderId;
    private final String effect;

    InjectedFault(int number, String effect) {
        this.orderId = FIRST_ORDER_ID + number;
        this.effect = effect;
    }

    /** Describes the effect of the poison order, for progress output. */
    public String effect() {
        return effect;
    }

    public byte[] order() {
        return NewOrder.ioc(SYMBOL, orderId, Side.BUY, QUANTITY_LOTS, PRICE_TICKS)
                .encode();
    }

    /** Returns the fault that an input triggers, or null. */
    static @Nullable InjectedFault of(ByteBuffer input) {
        int start = input.position();
        if (input.remaining() < QUANTITY_OFFSET + Long.BYTES || input.get(start) != CommandType.NEW_ORDER.code()) {
            return null;
        }
        long found = input.getLong(start + ORDER_ID_OFFSET);
        for (InjectedFault fault : ALL) {
            if (fault.orderId == found) {
                return fault;
            }
        }
        return null;
    }
}
