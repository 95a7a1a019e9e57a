package io.dsfm.ratis.stored.tables;

import java.nio.ByteBuffer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Follows one of a service's two id counters through a call, and can choose the ids. Every version of the service's class
 * {@code SystemTables} takes an id by reading a row of {@link #TABLE} and writing its successor, so the answer to the read
 * decides the id. An undo writes the row without reading it.
 */
final class IdCounter {
    static final String TABLE = "$ids";

    private static final long NONE = 0;

    private final @Nullable IntToLongFunction choice;
    private long offered = NONE;
    private long first = NONE;
    private long highest = NONE;
    private int taken;
    private int kept;

    /** {@code choice} gives the id for each position in the call, from 0. If it is null, the service counts for itself. */
    IdCounter(@Nullable IntToLongFunction choice) {
        this.choice = choice;
    }

    /** Returns the row that the service is to see. */
    byte[] onRead(byte @Nullable [] stored) {
        offered = choice == null ? decode(stored) + 1 : choice.applyAsLong(kept);
        return ByteBuffer.allocate(Long.BYTES)
                .putLong((offered - 1) ^ Long.MIN_VALUE)
                .array();
    }

    void onWrite(byte @Nullable [] row) {
        if (offered != NONE && decode(row) == offered) {
            first = kept == 0 ? offered : first;
            highest = Math.max(highest, offered);
            kept++;
            taken = Math.max(taken, kept);
        } else if (kept > 0) { // otherwise, it is the jump after a restore, which precedes the call
            kept--;
        }
        offered = NONE;
    }

    TakenIds ids() {
        return new TakenIds(first, highest, taken, kept);
    }

    /** Returns the last id that a counter's row has given out. */
    static long decode(byte @Nullable [] row) {
        return row == null ? 0 : ByteBuffer.wrap(row).getLong() ^ Long.MIN_VALUE;
    }
}
