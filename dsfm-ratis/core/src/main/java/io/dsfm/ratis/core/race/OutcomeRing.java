package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of {@link OutcomeSet}s by position. It grows on demand, because the full size is needed only when one
 * instance is far ahead of another.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariant: each slot is null or holds a position that maps to that slot.
 */
final class OutcomeRing {

    private static final int INITIAL_SLOTS = 256;
    /** Enough for the inputs of a few entries, whose sets are dropped together when the slowest instance catches up. */
    private static final int SPARES_MAX = 4_096;

    /** Outcomes retained after all instances agreed, so that a rebuilt instance can be compared as it replays them. */
    private static final int COMPARED_KEPT = 8_192;
    /** Approximate size limit for those retained outcomes. */
    private static final double COMPARED_BYTES_MAX = 16 << 20;
    /** Window of the moving average of output sizes. */
    private static final int AVERAGED = 16;

    /** Sentinel for a position without outcomes. Must not be modified. */
    private final OutcomeSet none;

    private final int instances;
    private final int slotsMax;
    private @Nullable OutcomeSet[] slots;
    private final ArrayDeque<OutcomeSet> spares = new ArrayDeque<>();
    /** Moving average of output sizes. */
    private double outputBytes;

    /** Creates a ring that can hold at least {@code span} consecutive positions. */
    OutcomeRing(int instances, int span) {
        this.instances = instances;
        none = new OutcomeSet(instances);
        slotsMax = Math.max(Integer.highestOneBit(Math.max(span - 1, 1)) * 2, 2);
        slots = new OutcomeSet[Math.min(INITIAL_SLOTS, slotsMax)];
    }

    /** Returns the maximum number of consecutive positions. */
    int span() {
        return slotsMax;
    }

    void onOutput(long sizeBytes) {
        outputBytes += (sizeBytes - outputBytes) / AVERAGED;
    }

    /** Returns how many positions to retain after all instances have agreed on them. */
    long comparedKept() {
        double bytesEach = (outputBytes + 1) * instances;
        // With a single instance, there is nothing to compare a rebuilt instance with.
        return instances == 1 ? 0 : (long) Math.min(COMPARED_KEPT, COMPARED_BYTES_MAX / bytesEach);
    }

    /** Returns the set for a position, or the empty sentinel. */
    OutcomeSet at(long position) {
        OutcomeSet outcomes = slots[slot(position)];
        return outcomes != null && outcomes.position == position ? outcomes : none;
    }

    /** Returns the set that a new position would overwrite, or the empty sentinel. */
    OutcomeSet occupantOf(long position) {
        while (slots[slot(position)] != null && slots.length < slotsMax) {
            grow();
        }
        OutcomeSet outcomes = slots[slot(position)];
        return outcomes != null ? outcomes : none;
    }

    /** Starts a position, overwriting the set returned by {@link #occupantOf}. */
    OutcomeSet begin(long position, long nowNanos) {
        OutcomeSet outcomes = slots[slot(position)];
        if (outcomes == null) {
            outcomes = spares.isEmpty() ? new OutcomeSet(instances) : spares.pop();
            slots[slot(position)] = outcomes;
        }
        outcomes.occupy(position, nowNanos);
        return outcomes;
    }

    void drop(long position) {
        OutcomeSet outcomes = slots[slot(position)];
        if (outcomes != null && outcomes.position == position) {
            outcomes.clear();
            slots[slot(position)] = null;
            if (spares.size() < SPARES_MAX) {
                spares.push(outcomes);
            }
        }
    }

    void clear() {
        slots = new OutcomeSet[Math.min(INITIAL_SLOTS, slotsMax)];
    }

    /** Returns an instance's new results at the positions {@code from} to {@code through}, inclusive. */
    Stream<Outcome> resultsOf(int instance, long from, long through) {
        return LongStream.rangeClosed(from, through)
                .mapToObj(position -> resultOf(instance, position))
                .filter(Objects::nonNull);
    }

    private @Nullable Outcome resultOf(int instance, long position) {
        OutcomeRun run = at(position).byInstance[instance];
        return run != null && run.isNewResult() ? run.at(position) : null;
    }

    /** Returns the position in that range at which an instance has the new result with this sequence, or 0. */
    long positionOf(int instance, long sequence, long from, long through) {
        for (long position = from; position <= through; position++) {
            OutcomeRun run = at(position).byInstance[instance];
            if (run != null && run.isNewResult() && run.sequenceAt(position) == sequence) {
                return position;
            }
        }
        return 0;
    }

    /** Visits the sets in no particular order. The action may drop the set it visits. */
    void forEach(Consumer<OutcomeSet> action) {
        for (OutcomeSet outcomes : slots) {
            if (outcomes != null) {
                action.accept(outcomes);
            }
        }
    }

    private void grow() {
        @Nullable OutcomeSet[] before = slots;
        slots = new OutcomeSet[before.length * 2];
        for (OutcomeSet outcomes : before) {
            if (outcomes != null) {
                slots[slot(outcomes.position)] = outcomes;
            }
        }
    }

    private int slot(long position) {
        return (int) (position & slots.length - 1);
    }
}
