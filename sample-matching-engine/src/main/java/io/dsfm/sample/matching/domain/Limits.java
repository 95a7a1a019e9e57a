package io.dsfm.sample.matching.domain;

/**
 * The engine's limits, all inclusive. They are part of the specification, so every variant enforces them identically.
 * They ensure that no sum over a book overflows 64 bits.
 */
public final class Limits {

    /** The highest price of an order; the lowest is 1. */
    public static final long MAX_PRICE_TICKS = 1_000_000_000_000L;

    /** The largest quantity of an order or of a partial cancellation. */
    public static final long MAX_QUANTITY_LOTS = 1_000_000_000L;

    /** The maximum number of open orders (resting orders and waiting stop orders) across all symbols. */
    public static final int MAX_RESTING_ORDERS = 8_000_000;

    public static final int MAX_SYMBOLS = 10_000;

    public static final int MAX_NAME_BYTES = 16;

    /** The largest price step of a symbol. */
    public static final int MAX_STEP_TICKS = 1_000_000_000;

    /** The maximum number of resting orders that one incoming order fills or cancels. An iceberg order counts once. */
    public static final int MAX_VISITS_PER_ORDER = 10_000;

    /** An input triggers no more stop orders once its incoming orders have visited this many resting orders. */
    public static final int MAX_VISITS_BEFORE_TRIGGER = 1_000;

    /** The room for one input's output, including framing, recipients and timers. The limits here keep it within. */
    public static final int MAX_OUTPUT_BYTES = 8 << 20;

    /** Version 3 has this one limit instead of the two on visits, which keeps its outputs below 256 KiB. */
    public static final int MAX_FILLS_PER_ORDER = 140;

    /** The maximum number of stop orders that one input triggers, not counting the order that it submits. */
    public static final int MAX_TRIGGERS_PER_INPUT = 100;

    /** The maximum number of orders that one input reports of a mass cancel, or cancels when closing a symbol. */
    public static final int MAX_CANCELS_PER_INPUT = 700;

    /** The FIX_REPORT events of one input. They fit beside the largest output of the books. */
    public static final int MAX_REPORTS_PER_INPUT = 32;

    /** The maximum number of price levels that a mass cancel's own input shows in the feed. */
    public static final int MAX_LEVELS_PER_MASS_CANCEL = 10_000;

    /* Version 2 has fewer events and no recipients, so more orders fit into one output. */
    static final int VERSION_2_MAX_FILLS = 800;
    static final int VERSION_2_MAX_CANCELS = 1_000;

    /** The maximum number of authenticated callers that have ever had an order. */
    public static final int MAX_TRADERS = 100_000;

    /** The longest name of a caller. Every order report carries its owner's name. */
    public static final int MAX_CALLER_CHARS = 100;

    /** The maximum number of price levels per side in a depth query, unless it asks for all. */
    public static final int MAX_DEPTH_LEVELS = 1_000;

    /** The maximum number of orders in one page of a trader's open orders. */
    public static final int MAX_LISTED_ORDERS = 1_000;

    /** The maximum number of named operators. */
    public static final int MAX_OPERATORS = 100;

    /** The highest order, trade or arrival number that a snapshot may contain. Unreachable in practice. */
    public static final long MAX_COUNT = 1L << 62;

    private Limits() {}
}
