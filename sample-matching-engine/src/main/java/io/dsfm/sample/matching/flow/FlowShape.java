package io.dsfm.sample.matching.flow;

/**
 * Distributions measured in the first ten seconds of trading in a liquid stock (AAPL on NASDAQ, 2012-06-21, from
 * LOBSTER's public sample). Each is a list of 32 or 10 equally likely values.
 */
final class FlowShape {

    static final int[] SIZES_LOTS = {
        1, 2, 3, 4, 5, 7, 10, 10, 10, 15, 18, 18, 18, 18, 18, 20, 25, 35, 45, 50, 66, 100, 100, 100, 100, 100, 100, 100,
        200, 250, 350, 800
    };

    /** Distances of new orders from the best price on their side, in steps. A negative distance improves the price. */
    static final int[] DISTANCES_STEPS = {
        -37, -3, -3, -1, -1, 0, 0, 1, 1, 2, 4, 10, 13, 19, 33, 47, 47, 62, 110, 132, 148, 155, 199, 232, 232, 240, 249,
        265, 301, 533, 1127, 3513
    };

    /** Lifetimes of short-lived orders, measured in orders submitted before the cancel. */
    static final int[] LIVES_ORDERS = {1, 3, 5, 6, 8, 9, 11, 13, 29, 57};

    /** The price step: one cent, with a tick of one hundredth of a cent. */
    static final int STEP_TICKS = 100;

    /** Aggressive orders per thousand commands. */
    static final int TRADES_PER_MILLE = 86;

    /** Cancels per thousand commands when the book is empty. */
    static final int CANCELS_PER_MILLE = 214;

    /** Additional cancels per thousand commands at the target book size, where removals balance additions. */
    static final int MORE_CANCELS_PER_MILLE = 204;

    static final int MAX_CANCELS_PER_MILLE = 850;

    private FlowShape() {}
}
