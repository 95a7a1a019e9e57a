package io.dsfm.ratis.stored.tables;

import java.util.List;

/**
 * The ids that one call took from one counter. A list of these has the counter of {@code nextId}, and then that of timers.
 *
 * @param taken how many ids the call saw
 * @param kept how many it used up; 0 if it was rejected, since later calls then get the same ids
 */
public record TakenIds(long first, long highest, int taken, int kept) {
    public static final int COUNTERS = 2;
    public static final TakenIds NONE = new TakenIds(0, 0, 0, 0);
    public static final List<TakenIds> NEITHER = List.of(NONE, NONE);

    /** Lists the ids of a service that counted for itself. */
    public long[] consecutive(IdSequence sequence) {
        return sequence.from(first).limit(taken).toArray();
    }
}
