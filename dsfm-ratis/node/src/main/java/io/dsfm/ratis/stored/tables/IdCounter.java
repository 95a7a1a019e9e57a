package io.dsfm.ratis.stored.tables;

import io.dsfm.statemachine.internal.TableLayout;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Follows one of a service's id counters through a call, and can choose the ids. A service takes an id by reading the
 * {@linkplain TableLayout#counterAt counter} and writing its successor, so the answer to the read decides the id. An undo
 * writes the counter without reading it.
 */
final class IdCounter {
    private static final long NONE = 0;

    private final IdSequence sequence;
    private final @Nullable IntToLongFunction choice;
    /** The id that the service takes if it writes the successor of its last read. */
    private long offered = NONE;

    private long first = NONE;
    private long highest = NONE;
    private int taken;
    private int kept;

    /**
     * {@code choice} gives an id of the sequence for each position in the call, from 0. If it is null, the service counts for
     * itself.
     */
    IdCounter(IdSequence sequence, @Nullable IntToLongFunction choice) {
        this.sequence = sequence;
        this.choice = choice;
    }

    /** Returns the last id that the service is to see in place of the stored one. */
    long onRead(long storedLastId) {
        if (choice == null) {
            offered = sequence.after(storedLastId);
            return storedLastId;
        }
        offered = choice.applyAsLong(kept);
        return offered - 1;
    }

    void onWrite(long lastId) {
        boolean takesOfferedId = offered != NONE && lastId == offered;
        if (takesOfferedId) {
            if (kept == 0) {
                first = offered;
            }
            highest = Math.max(highest, offered);
            kept++;
            taken = Math.max(taken, kept);
        } else if (kept > 0) { // an undo; otherwise, it is the jump after a restore, which precedes the call
            kept--;
        }
        offered = NONE;
    }

    TakenIds ids() {
        return new TakenIds(first, highest, taken, kept);
    }
}
