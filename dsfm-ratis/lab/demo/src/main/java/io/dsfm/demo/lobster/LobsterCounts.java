package io.dsfm.demo.lobster;

/** Counts the special cases that the conversion of a file has met so far. */
final class LobsterCounts {

    /** The number of messages that do not change the visible book: hidden executions, cross trades and halts. */
    long messagesWithoutChange;

    /** The number of messages skipped because their order is unknown and no anonymous order rests at their price. */
    long messagesAboutUnknownOrders;

    /**
     * The number of messages whose row is locked or crossed, and therefore not reproduced. An engine would match the
     * crossing orders, so they are held back until a row shows an uncrossed book.
     */
    long messagesWithOrdersHeldBack;

    /**
     * The number of new orders that traded immediately although the file shows an uncrossed book; 0 for a consistent
     * file.
     */
    long ordersThatTradedAtOnce;

    /**
     * The number of executions of an order that an engine would not have matched, because it lacks price or time
     * priority.
     */
    long messagesOutOfTurn;

    /** The number of price levels that were imported from a row when they came into view. */
    long levelsFromRows;
}
