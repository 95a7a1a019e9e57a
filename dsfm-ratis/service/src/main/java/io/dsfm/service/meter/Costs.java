package io.dsfm.service.meter;

/**
 * The prices of work that the meter cannot see instruction by instruction. They are estimates, at up to a nanosecond per
 * step, and they are the same for every storage engine.
 *
 * <p>Determinism: a price decides whether a call fails, so a service needs a new version if one changes.
 */
final class Costs {

    static final long LOOP_STEPS = 4;
    static final int CALL_STEPS = 24;
    static final int ARITHMETIC_CALL_STEPS = 4;
    static final int TIME_CALL_STEPS = 100;
    static final int SLOW_CALL_STEPS = 3_000;
    static final int EXCEPTION_STEPS = 5_000;
    static final int LOG_STEPS = 25_000;
    static final int OUTPUT_STEPS = 100_000;
    static final int MILLISECOND_STEPS = 1_000_000;
    static final int SCAN_STEPS = 500;
    static final int READ_STEPS = 4_000;
    static final int WRITE_STEPS = 8_000;
    /** For each byte of a row. */
    static final int PARSE_STEPS = 4;

    static final int SORT_PASSES = 16;
    /** A buffer that doubles needs its old and its new array at the same time. */
    static final int BUFFER_FACTOR = 3;

    static final int HEADER_BYTES = 16;
    static final int REFERENCE_BYTES = 8;
    /** An entry of a collection, or an object of a library. */
    static final int ELEMENT_BYTES = 48;

    static final int WRITE_BYTES = 96;
    /** A primitive value in a buffer. */
    static final int DIGITS_BYTES = 12;

    /** What a migration gets back for a table operation, in addition to the operation's own cost. */
    static final int MIGRATION_STEPS = 20_000;

    static final int MIGRATION_BYTES = 512;

    private Costs() {}

    /** The steps to compute a number of this size. Multiplication takes more than linear time. */
    static long ofNumber(long bytes) {
        return Budget.times(2 * bytes, (long) Math.sqrt((double) bytes));
    }
}
