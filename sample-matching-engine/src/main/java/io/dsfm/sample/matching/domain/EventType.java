package io.dsfm.sample.matching.domain;

import org.jspecify.annotations.Nullable;

/** The event types. Each code is used as the framework's event type number. Codes from 17 are unassigned. */
public enum EventType {
    /** A symbol was added. */
    SYMBOL_ADDED(1, 24),
    /** An order was accepted. The long form is {@link #ACCEPTED_LONG_BYTES} bytes. */
    ACCEPTED(2, 40),
    /** An incoming order traded with a resting order. It names both parties, so traders do not receive it. */
    FILLED(3, 72),
    /** All or part of an order was cancelled. */
    CANCELLED(4, 40),
    /** A command was rejected, and nothing changed. */
    REJECTED(5, 24),
    /** An order's price or quantity changed. */
    REPLACED(6, 40),
    /** A stop order was triggered. */
    TRIGGERED(7, 24),
    /** A symbol was opened, halted or closed. */
    STATE_SET(8, 8),
    /** A symbol was configured. */
    CONFIGURED(9, 32),
    /** A price level changed. */
    DEPTH(10, 32),
    /** The best bid or ask changed. */
    TOP_OF_BOOK(11, 40),
    /** One party's side of a trade. */
    OWN_FILL(12, 56),
    /** A trade without its parties. */
    PUBLIC_TRADE(13, 32),
    /** A mass cancel was accepted. */
    MASS_CANCELLED(14, 32),
    /** An operator was named or withdrawn. The name follows. */
    OPERATOR_SET(15, 10),
    /** A report for a trader behind a FIX gateway. Its text follows. */
    FIX_REPORT(16, 8);

    /** The length of {@link #ACCEPTED} for an order in the long form. */
    public static final int ACCEPTED_LONG_BYTES = 72;

    private static final EventType[] ALL = values();

    private final int code;
    private final int sizeBytes;

    EventType(int code, int sizeBytes) {
        this.code = code;
        this.sizeBytes = sizeBytes;
    }

    /** The stable wire code. */
    public int code() {
        return code;
    }

    /** The message length; for {@link #ACCEPTED}, the length of the short form; without a name or text. */
    public int sizeBytes() {
        return sizeBytes;
    }

    /** Returns the constant with this code, or null. */
    public static @Nullable EventType ofCode(int code) {
        return code >= 1 && code <= ALL.length ? ALL[code - 1] : null;
    }
}
