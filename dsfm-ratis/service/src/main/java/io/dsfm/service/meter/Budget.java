package io.dsfm.service.meter;

/**
 * What one call may use.
 *
 * @param steps a step is about one bytecode instruction
 * @param bytes the estimated size of all that the call allocates, including garbage
 * @param depth how deeply the application's methods may nest
 * @param freeOperations this many table operations cost nothing, and pay for some work around them
 * @param advice ends the message of an {@link Overrun}
 */
public record Budget(long steps, long bytes, int depth, long freeOperations, String advice) {

    /** Far more than any call can use, and small enough not to overflow. */
    static final long AMOUNT_MAX = 1L << 60;

    private static final int DEPTH = 20_000;
    private static final int MIGRATION_OPERATIONS_PER_ROW = 6;
    private static final int REDUCED_STEPS_DIVISOR = 256;
    private static final int REDUCED_DIVISOR = 32;

    /** Returns the budget of an ordinary call. */
    public static Budget of(long steps, long bytes) {
        return new Budget(
                Math.min(steps, AMOUNT_MAX),
                Math.min(bytes, AMOUNT_MAX),
                DEPTH,
                0,
                "fix the handler, split the work, or raise @Service(steps, memoryBytes)");
    }

    /** Returns the budget of an index function, which a step of a fill calls hundreds of times. */
    public static Budget ofIndexKey(int rowBytes) {
        long amount = 100_000 + 16L * rowBytes;
        return new Budget(amount, amount, DEPTH, 0, "compute the index key in the handler, and store it in the row");
    }

    /** Returns the budget of a migration, which lasts as long as it works its way through the rows. */
    public Budget forMigration(long rows) {
        return new Budget(steps, bytes, depth, rows * MIGRATION_OPERATIONS_PER_ROW, advice);
    }

    /** Returns a budget that suffices for a typical call, and is used up within milliseconds. */
    public Budget reduced() {
        return new Budget(
                steps / REDUCED_STEPS_DIVISOR,
                bytes / REDUCED_DIVISOR,
                depth / REDUCED_DIVISOR,
                0,
                "the limits are reduced, because this method has recently exceeded them");
    }

    /** Multiplies amounts that are not negative, without overflow. */
    static long times(long amount, long factor) {
        return factor != 0 && amount > AMOUNT_MAX / factor ? AMOUNT_MAX : amount * factor;
    }
}
