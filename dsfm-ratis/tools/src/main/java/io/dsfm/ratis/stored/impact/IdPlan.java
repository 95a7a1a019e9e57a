package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.stored.tables.IdSequence;
import io.dsfm.ratis.stored.tables.TakenIds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * The ids that a call of the fixed build gets, in order, for each counter. Where the plan has a gap or has ended, the call
 * gets an extra id.
 *
 * @param sequences the numbers that each counter can give out. Extra ids and markers are among them
 */
record IdPlan(List<long[]> counters, List<IdSequence> sequences) {

    /**
     * Extra ids follow this one. The group's ids jump to the log time in microseconds after a restore, which stays lower
     * until the year 2255, and JavaScript reads numbers exactly up to 9,007,199,254,740,992.
     */
    static final long EXTRA_IDS_AFTER = 9_000_000_000_000_000L;

    private static final long GAP = 0;

    /** Markers are between the group's ids and the extra ids, in a range for each counter. */
    private static final long MARKERS_FROM = 8_765_432_100_000_000L;

    private static final int MARKER_RANGE_BITS = 40;

    /** Bounds the repetitions of one call, for each counter. */
    private static final int TRIALS_MAX = 1_000;

    /** Gives the ids that the group's build took, in their order. */
    static IdPlan of(List<TakenIds> original, List<IdSequence> sequences) {
        return new IdPlan(
                IntStream.range(0, original.size())
                        .mapToObj(counter -> original.get(counter).consecutive(sequences.get(counter)))
                        .toList(),
                sequences);
    }

    /** Gives as many markers as an execution took ids. A marker is an id that is recognizable in the call's effects. */
    IdPlan markers(List<TakenIds> taken) {
        return new IdPlan(
                IntStream.range(0, taken.size())
                        .mapToObj(
                                counter -> IntStream.range(0, taken.get(counter).kept())
                                        .mapToLong(position -> marker(counter, position))
                                        .toArray())
                        .toList(),
                sequences);
    }

    static boolean hasExtraIds(TakenIds taken) {
        return taken.kept() > 0 && taken.highest() > EXTRA_IDS_AFTER;
    }

    private long marker(int counter, int position) {
        return sequences.get(counter).above(MARKERS_FROM - 1 + ((long) counter << MARKER_RANGE_BITS), position);
    }

    List<Long> ids(int counter) {
        return Arrays.stream(counters.get(counter)).boxed().toList();
    }

    IdPlan withGaps(int counter, int count) {
        return with(counter, new long[count]);
    }

    /** Returns the markers of the positions that get extra ids, in a call that takes {@code count} ids. */
    List<Long> markersOfGaps(int counter, int count) {
        long[] ids = Arrays.copyOf(counters.get(counter), count);
        return IntStream.range(0, count)
                .filter(position -> ids[position] == GAP)
                .mapToObj(position -> marker(counter, position))
                .toList();
    }

    /** Puts ids at the positions of their markers. */
    IdPlan filled(int counter, int count, Map<Long, Long> idsByMarker) {
        long[] ids = Arrays.copyOf(counters.get(counter), count);
        Arrays.setAll(ids, position -> idsByMarker.getOrDefault(marker(counter, position), ids[position]));
        return with(counter, ids);
    }

    /** Returns the id for each counter and position. Extra ids are above {@code lastExtraId}. */
    List<IntToLongFunction> choices(long lastExtraId) {
        return IntStream.range(0, counters.size())
                .<IntToLongFunction>mapToObj(counter -> position -> choice(counter, position, lastExtraId))
                .toList();
    }

    private long choice(int counter, int position, long lastExtraId) {
        long[] ids = counters.get(counter);
        boolean isPlanned = position < ids.length && ids[position] != GAP;
        return isPlanned ? ids[position] : sequences.get(counter).above(lastExtraId, position);
    }

    /**
     * Fits one counter's original ids to a call that takes another number of ids. The order stays. The ids are paired with
     * positions one at a time, each by the shift that gives the lowest distance. The later positions have gaps meanwhile,
     * so that their matches cannot outweigh the pair that is being tried.
     *
     * @param distance executes the call with a plan, and measures how unlike the original that is
     * @return nothing if that could take too many trials
     */
    Optional<IdPlan> fitted(int counter, long[] original, int count, ToIntFunction<IdPlan> distance) {
        long[] fitted = new long[count];
        int shiftMax = Math.abs(count - original.length);
        if (Math.min(count, original.length) * (shiftMax + 1L) > TRIALS_MAX) {
            return Optional.empty();
        }
        int shift = 0;
        for (int pair = 0; pair < Math.min(count, original.length); pair++) {
            int lowest = Integer.MAX_VALUE;
            for (int tried = shift; tried <= shiftMax; tried++) {
                long[] trial = fitted.clone();
                place(original, trial, pair, tried);
                int found = distance.applyAsInt(with(counter, trial));
                if (found < lowest) {
                    lowest = found;
                    shift = tried;
                }
            }
            place(original, fitted, pair, shift);
        }
        return Optional.of(with(counter, fitted));
    }

    /** A shift skips positions if the call takes more ids than the original, and otherwise skips original ids. */
    private static void place(long[] original, long[] plan, int pair, int shift) {
        if (plan.length > original.length) {
            plan[pair + shift] = original[pair];
        } else {
            plan[pair] = original[pair + shift];
        }
    }

    private IdPlan with(int counter, long[] ids) {
        List<long[]> changed = new ArrayList<>(counters);
        changed.set(counter, ids);
        return new IdPlan(changed, sequences);
    }
}
