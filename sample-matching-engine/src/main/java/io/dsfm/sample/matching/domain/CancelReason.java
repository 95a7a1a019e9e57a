package io.dsfm.sample.matching.domain;

import org.jspecify.annotations.Nullable;

/** Why quantity was cancelled. Codes from 12 are unassigned. */
public enum CancelReason {
    /** The client requested it. */
    CLIENT(1),
    /** The order cannot rest, and its remainder could not be filled immediately. */
    IMMEDIATE_OR_CANCEL(2),
    /** The order reached {@link Limits#MAX_VISITS_PER_ORDER}. */
    FILL_LIMIT(3),
    /** A fill-or-kill order could not be filled completely. */
    FILL_OR_KILL(4),
    /** Self-trade prevention cancelled one of two orders of the same client. */
    SELF_TRADE(5),
    /** The order was in the scope of a mass cancel. */
    MASS_CANCEL(6),
    /** The order reached its deadline. */
    EXPIRED(7),
    /** The symbol was closed. */
    SYMBOL_CLOSED(8),
    /** The triggered order could have overflowed the traded-lots counter. */
    COUNTER_OVERFLOW(9),
    /** An operator cancelled this order. */
    OPERATOR(10),
    /** The order was replaced with a total quantity that it has already filled. */
    TOTAL_FILLED(11);

    private static final CancelReason[] ALL = values();

    private final byte code;

    CancelReason(int code) {
        this.code = (byte) code;
    }

    /** The stable wire code. */
    public byte code() {
        return code;
    }

    /** Returns the constant with this code, or null. */
    public static @Nullable CancelReason ofCode(int code) {
        return code >= 1 && code <= ALL.length ? ALL[code - 1] : null;
    }
}
