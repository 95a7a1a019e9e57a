package io.dsfm.ratis.node.request.input;

/**
 * Tracks a leader-generated input, such as firing timers, from its append until its execution, so that it is not
 * appended twice.
 *
 * <p>Threading: any thread may call {@link #end}; the input path calls the other methods.
 */
final class InFlightInput {

    private static final long NOTHING = 0;
    private static final long APPENDING = Long.MAX_VALUE;

    /** {@link #NOTHING}, {@link #APPENDING}, or the index of the entry that has to be executed. */
    private volatile long index = NOTHING;

    /** Marks the input as in flight; returns false if an earlier one has not been executed yet. */
    boolean tryBegin(long executedIndex) {
        boolean isClear = index == NOTHING || index <= executedIndex;
        if (isClear) {
            index = APPENDING;
        }
        return isClear;
    }

    /** Sets the index of the input's entry, or 0 if the append may have failed. */
    void end(long index) {
        this.index = index;
    }
}
