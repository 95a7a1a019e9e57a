package io.dsfm.sample.matching.domain;

import org.jspecify.annotations.Nullable;

/** The order types. Codes from 6 are unassigned. */
public enum OrderType {
    /** Trades at its price or better. */
    LIMIT(1),
    /** Trades at any price within the band; never rests. */
    MARKET(2),
    /** A limit order that is rejected if it would take liquidity. */
    POST_ONLY(3),
    /** Becomes a market order when a trade reaches its stop price. */
    STOP(4),
    /** Becomes a limit order when a trade reaches its stop price. */
    STOP_LIMIT(5);

    private static final OrderType[] ALL = values();

    private final byte code;

    OrderType(int code) {
        this.code = (byte) code;
    }

    /** The stable wire code. */
    public byte code() {
        return code;
    }

    public boolean hasPrice() {
        return this != MARKET && this != STOP;
    }

    public boolean hasStopPrice() {
        return this == STOP || this == STOP_LIMIT;
    }

    /** Returns the constant with this code, or null. */
    public static @Nullable OrderType ofCode(int code) {
        return code >= 1 && code <= ALL.length ? ALL[code - 1] : null;
    }
}
