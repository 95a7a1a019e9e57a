package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.application.version.OutputParts;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.stored.tables.RowKey;
import io.dsfm.ratis.stored.tables.StoreTap.Change;
import io.dsfm.ratis.stored.tables.StoreTap.Recording;
import io.dsfm.ratis.stored.tables.TakenIds;
import io.dsfm.statemachine.VersionDifference.Given;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What one build did with one input. A low-level state machine has only an output.
 *
 * @param output null if the build did not get the input
 * @param changes without those of indexes and counters
 * @param reads the rows that the call got by their keys
 */
record Execution(
        byte @Nullable [] output,
        byte[] sentCalls,
        Map<RowKey, Change> changes,
        Map<RowKey, byte[]> reads,
        List<TakenIds> ids) {
    static final Execution NONE = new Execution(null, Output.NO_CALLS, Map.of(), Map.of(), TakenIds.NEITHER);

    private static final Given NOTHING = new Given(new byte[0], List.of(), List.of());

    static Execution of(byte @Nullable [] output, byte[] sentCalls, Recording recording, Predicate<String> isCompared) {
        Map<RowKey, Change> changes = new HashMap<>(recording.changes());
        changes.keySet().removeIf(row -> !isCompared.test(row.table()));
        return new Execution(output, sentCalls, changes, recording.reads(), recording.ids());
    }

    Given parts() {
        return output == null ? NOTHING : OutputParts.read(output, sentCalls);
    }

    boolean hasOutputOf(Execution other) {
        return Arrays.equals(output, other.output) || parts().equals(other.parts());
    }

    /** Whether both used up ids of a counter, but not equally many. */
    boolean hasOtherIdCount(Execution other, int counter) {
        int kept = ids.get(counter).kept();
        int otherKept = other.ids.get(counter).kept();
        return kept > 0 && otherKept > 0 && kept != otherKept;
    }

    boolean hasOtherIdCount(Execution other) {
        return IntStream.range(0, TakenIds.COUNTERS).anyMatch(counter -> hasOtherIdCount(other, counter));
    }

    boolean hasExtraIds(int counter) {
        return IdPlan.hasExtraIds(ids.get(counter));
    }

    /** Returns the rows that only one of the two changed, or that they changed to different values. */
    Set<RowKey> rowsUnlike(Execution other) {
        Set<RowKey> rows = new HashSet<>(other.changes.keySet());
        changes.forEach((row, change) -> {
            Change counterpart = other.changes.get(row);
            if (counterpart != null && Arrays.equals(change.after(), counterpart.after())) {
                rows.remove(row);
            } else {
                rows.add(row);
            }
        });
        return rows;
    }

    /** Counts the rows, replies, events and timer changes that differ. */
    int distance(Execution other) {
        Given one = parts();
        Given two = other.parts();
        return rowsUnlike(other).size()
                + (Arrays.equals(one.reply(), two.reply()) ? 0 : 1)
                + unmatched(one.events(), two.events())
                + unmatched(one.timers(), two.timers());
    }

    private static <T> int unmatched(List<T> one, List<T> other) {
        Set<T> shared = new HashSet<>(one);
        shared.retainAll(new HashSet<>(other));
        return one.size() + other.size() - 2 * shared.size();
    }
}
