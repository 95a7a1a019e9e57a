package io.dsfm.sample.matching.domain;

import org.jspecify.annotations.Nullable;

/**
 * Why a command or query was rejected. Codes are stable and never reused. Codes below 20 mean a malformed message, 20
 * to 39 an invalid field, and 40 and above a conflict with the current state.
 */
public enum RejectCode {
    /** The message was accepted. */
    NONE(0),
    /** The message has no bytes. */
    EMPTY(1),
    /** The first byte is not a known command or query code. */
    UNKNOWN_CODE(2),
    /** The message length does not match its type. */
    WRONG_LENGTH(3),
    /** A reserved byte is not zero. */
    NOT_ZERO(4),

    /** The symbol id is not positive. */
    INVALID_SYMBOL_ID(20),
    /** The symbol name is not 1 to 16 printable ASCII characters without spaces, or a caller's name is invalid. */
    INVALID_NAME(21),
    /** The order id is not positive. */
    INVALID_ORDER_ID(22),
    /** The side is neither buy nor sell. */
    INVALID_SIDE(23),
    /** The order type is unknown. */
    INVALID_ORDER_TYPE(24),
    /** The time in force is unknown. */
    INVALID_TIME_IN_FORCE(25),
    /** A market order has a time in force that would let it rest. */
    MARKET_ORDER_CANNOT_REST(26),
    /** The price is out of range, or is set for an order type that has none. */
    INVALID_PRICE(27),
    /** The quantity is out of range. */
    INVALID_QUANTITY(28),
    /** The requested number of levels is out of range. */
    INVALID_LEVELS(29),
    /** The time in force is not permitted for the order type. */
    INVALID_COMBINATION(30),
    /** The stop price is out of range, or is set for an order type that has none. */
    INVALID_STOP_PRICE(31),
    /** The peak size is negative, exceeds the quantity, or is set for an order that cannot be an iceberg. */
    INVALID_DISPLAY(32),
    /** The deadline is not positive, or is set for an order that is not good-till-time. */
    INVALID_DEADLINE(33),
    /** The self-trade prevention mode is unknown. */
    INVALID_SELF_TRADE(34),
    /** The mass cancel scope is unknown. */
    INVALID_SCOPE(35),
    /** The symbol state is unknown. */
    INVALID_STATE(36),
    /** The price step is out of range. */
    INVALID_STEP(37),
    /** The price band is empty or extends beyond the valid prices. */
    INVALID_BAND(38),
    /** The feed is unknown. */
    INVALID_FEED(39),

    /** The symbol id is already in use. */
    SYMBOL_EXISTS(40),
    /** {@link Limits#MAX_SYMBOLS} has been reached. */
    TOO_MANY_SYMBOLS(41),
    /** No symbol has this id. */
    UNKNOWN_SYMBOL(42),
    /** The client already has an open order with this id, or one whose cancellation is still to be reported. */
    DUPLICATE_ORDER_ID(43),
    /** {@link Limits#MAX_RESTING_ORDERS} has been reached. */
    TOO_MANY_ORDERS(44),
    /** The client has no open order with this id. */
    UNKNOWN_ORDER(45),
    /** The order could overflow the traded-lots counter. */
    COUNTER_OVERFLOW(46),
    /** The symbol is halted. */
    SYMBOL_HALTED(47),
    /** The symbol is closed. */
    SYMBOL_CLOSED(48),
    /** The symbol is closed, and its orders are still being cancelled. */
    SYMBOL_CLOSING(49),
    /** The price or the stop price is not a multiple of the symbol's price step. */
    WRONG_STEP(50),
    /** The price or the stop price is outside of the symbol's price band. */
    OUT_OF_BAND(51),
    /** The deadline has already passed. */
    DEADLINE_PASSED(52),
    /** A post-only order would take liquidity. */
    WOULD_TRADE(53),
    /** A stop order cannot be replaced before it is triggered. */
    ORDER_WAITS(54),
    /** The sender is anonymous, and its client id is the trader id of an authenticated caller. */
    FOREIGN_CLIENT_ID(55),
    /** The caller's name is longer than {@link Limits#MAX_CALLER_CHARS}. */
    CALLER_TOO_LONG(56),
    /** {@link Limits#MAX_TRADERS} has been reached. */
    TOO_MANY_TRADERS(57),
    /** Only an operator may send this command or query. */
    NOT_OPERATOR(58),
    /** The order was accepted before version 4, so its total quantity is unknown. Cancel it, or use REPLACE. */
    FILLED_UNKNOWN(59),
    /** {@link Limits#MAX_OPERATORS} has been reached. */
    TOO_MANY_OPERATORS(60),
    /** The caller to remove is not a named operator. */
    UNKNOWN_OPERATOR(61),
    /** An operator cannot remove itself. Another one must, which shows that the venue keeps an operator. */
    OWN_REMOVAL(62),
    /** The caller has never had an order, or an anonymous query does not say whose orders it asks for. */
    UNKNOWN_TRADER(63),
    /** An operator has barred the sender. */
    BARRED(64);

    private final short code;

    RejectCode(int code) {
        this.code = (short) code;
    }

    /** The stable code in replies, events and answers. */
    public short code() {
        return code;
    }

    /** Returns the constant with this code, or null. Not for the hot path. */
    public static @Nullable RejectCode ofCode(int code) {
        for (RejectCode candidate : values()) {
            if (candidate.code == code) {
                return candidate;
            }
        }
        return null;
    }
}
