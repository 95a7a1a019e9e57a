package io.dsfm.statemachine.testkit;

/**
 * How often each kind of step is inserted, as one in so many inputs on average. Expensive steps become rarer as a run
 * grows, so a run ten times as long has only about twice as many of them.
 */
enum Sampling {
    TIMERS_DUE(4, false),
    /** Advances to the next deadline, and fires the timers. */
    NEXT_DEADLINE(48, false),
    /** Advances past a deadline, and executes an input before the timers. */
    LATE_TIMERS(256, false),
    QUERY(64, false),
    /** Restores snapshots, and compares the restored instances with the originals for a while. */
    SNAPSHOT(128, true),
    /** Marks rollback points, executes speculative entries, and rolls them back. */
    UNDO(64, true);

    /**
     * Expensive steps run at the full rate up to this many inputs, and at a tenth of that rate after ten times as many.
     */
    private static final long FULL_RATE_INPUTS = 25_000;

    private final int outOf;
    private final boolean isSparser;

    Sampling(int outOf, boolean isSparser) {
        this.outOf = outOf;
        this.isSparser = isSparser;
    }

    /** Whether to insert this step after input number {@code inputs}. */
    boolean isDue(SeededRandom random, long inputs) {
        long rarity = isSparser ? Math.max(1, Math.min(1_000_000, inputs / FULL_RATE_INPUTS)) : 1;
        return random.chance(1, (int) (outOf * rarity));
    }
}
