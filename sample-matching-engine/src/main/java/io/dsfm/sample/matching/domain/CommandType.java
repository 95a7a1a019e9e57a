package io.dsfm.sample.matching.domain;

import org.jspecify.annotations.Nullable;

/** The command types. Codes from 13 are unassigned. */
public enum CommandType {
    /** Adds a symbol with an empty order book. */
    ADD_SYMBOL(1, 24),
    /** Submits an order. The long form is {@link NewOrder#LONG_SIZE_BYTES} bytes. */
    NEW_ORDER(2, 32),
    /** Cancels all or part of an open order. */
    CANCEL(3, 24),
    /** Sets a symbol's price step, price band and feed. */
    CONFIGURE(4, 32),
    /** Opens, halts or closes a symbol. */
    SET_STATE(5, 8),
    /** Changes the price or quantity of a resting order. */
    REPLACE(6, 32),
    /** Cancels all orders in a scope. */
    MASS_CANCEL(7, 8),
    /** Changes the price or total quantity of a resting order. This and the following types need version 4. */
    REPLACE_TOTAL(8, 32),
    /** Cancels an order of any trader. */
    CANCEL_FOR(9, 24),
    /** Cancels the orders of any one trader. */
    MASS_CANCEL_FOR(10, 16),
    /** Names an operator. The name follows. */
    ADD_OPERATOR(11, 2),
    /** Withdraws an operator. The name follows. */
    REMOVE_OPERATOR(12, 2);

    private static final CommandType[] ALL = values();

    private final byte code;
    private final int sizeBytes;

    CommandType(int code, int sizeBytes) {
        this.code = (byte) code;
        this.sizeBytes = sizeBytes;
    }

    /** The stable wire code, which is the first byte of the message. */
    public byte code() {
        return code;
    }

    /** The message length; for a new order, the length of the short form; without a caller's name. */
    public int sizeBytes() {
        return sizeBytes;
    }

    /** Whether a caller's name follows the first {@link #sizeBytes}. */
    boolean hasCaller() {
        return this == ADD_OPERATOR || this == REMOVE_OPERATOR;
    }

    boolean existsIn(int version) {
        return code <= MASS_CANCEL.code || version >= Venue.OPERATORS_VERSION;
    }

    /** Whether this is a valid message length for a type without a caller's name. */
    public boolean hasSize(int bytes) {
        return bytes == sizeBytes || this == NEW_ORDER && bytes == NewOrder.LONG_SIZE_BYTES;
    }

    /** Returns the constant with this code, or null. */
    public static @Nullable CommandType ofCode(int code) {
        return code >= 1 && code <= ALL.length ? ALL[code - 1] : null;
    }
}
