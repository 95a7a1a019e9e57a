package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.stored.tables.IdSequence;
import io.dsfm.ratis.stored.tables.RowKey;
import io.dsfm.ratis.stored.tables.TakenIds;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides which ids one call of the fixed build gets, by executing it with several {@linkplain IdPlan plans}.
 *
 * <ol>
 *   <li>The call gets the original ids in their order. That is all, unless it takes more or fewer.
 *   <li>If it does, their order does not tell which is which: the fix may have added a fee before the order whose id later
 *       inputs name. An {@link IdAlignment} pairs them. If that is uncertain, a small call is also tried with shifted ids.
 *   <li>A remaining id may be for a row that the group created in an earlier call, such as a batch that the first payment
 *       opens. It gets that row's id if the fixed build has not used it, and the original call worked with that row.
 * </ol>
 *
 * <p>Threading: the replay's thread; single use.
 */
final class IdMatcher {

    /**
     * The execution that counts, which is the last one that ran.
     *
     * @param isUncertain whether the ids were paired by a guess
     */
    record Match(Execution execution, IdPlan plan, boolean isUncertain) {}

    private final Execution original;
    private final UnusedIds unused;
    private final Function<IdPlan, Execution> attempt;
    private final BiFunction<RowKey, byte[], String> rowText;
    private final TextFormat format;
    private IdPlan plan;
    private Execution execution;
    private boolean isUncertain;

    /** The execution with markers, its effects, and their places that hold ids. */
    private Execution marked;

    private List<Effect> markedEffects;
    private final Set<String> idPlaces = new HashSet<>();

    /**
     * Creates a matcher.
     *
     * @param attempt rolls back the last attempt, and executes the call
     * @param rowText returns a key and its row as JSON. The fixed build's schema is used for both sides
     */
    IdMatcher(
            Execution original,
            UnusedIds unused,
            Function<IdPlan, Execution> attempt,
            BiFunction<RowKey, byte[], String> rowText,
            TextFormat format) {
        this.original = original;
        this.unused = unused;
        this.attempt = attempt;
        this.rowText = rowText;
        this.format = format;
    }

    Match match(List<IdSequence> sequences) {
        use(IdPlan.of(original.ids(), sequences));
        if (keepsIdsOfARejectedCall()) {
            use(IdPlan.of(TakenIds.NEITHER, sequences));
        }
        int[] unequal = IntStream.range(0, TakenIds.COUNTERS)
                .filter(counter -> execution.hasOtherIdCount(original, counter))
                .toArray();
        if (unequal.length > 0 || mayReuse()) {
            mark();
            align(unequal);
            if (mayReuse()) {
                reuse();
            }
            use(plan);
        }
        return new Match(execution, plan, isUncertain);
    }

    private void use(IdPlan next) {
        plan = next;
        execution = attempt.apply(next);
    }

    /** A rejected call may have seen ids, and quoted them. The group then gave the same ids to later calls. */
    private boolean keepsIdsOfARejectedCall() {
        return original.ids().stream().anyMatch(ids -> ids.taken() > ids.kept())
                && execution.ids().stream().anyMatch(ids -> ids.kept() > 0);
    }

    private boolean mayReuse() {
        return IntStream.range(0, TakenIds.COUNTERS)
                .anyMatch(counter -> execution.hasExtraIds(counter) && !unused.isEmpty(counter));
    }

    /** Executes the call with markers, to learn which places of its effects hold ids. */
    private void mark() {
        IdPlan markers = plan.markers(execution.ids());
        marked = attempt.apply(markers);
        markedEffects = effects(marked, Map.of());
        for (int counter = 0; counter < TakenIds.COUNTERS; counter++) {
            idPlaces.addAll(IdAlignment.placesOf(markedEffects, markers.ids(counter)));
        }
    }

    /** Replaces the plan's ids of these counters, of which the call takes another number than the original. */
    private void align(int[] counters) {
        if (counters.length == 0) {
            return;
        }
        List<Effect> effects = effects(original, Map.of());
        IdPlan inOrder = plan;
        List<Integer> uncertain = new ArrayList<>();
        for (int counter : counters) {
            int count = execution.ids().get(counter).kept();
            IdPlan gaps = plan.withGaps(counter, count);
            var alignment = new IdAlignment(
                    markedEffects, gaps.markersOfGaps(counter, count), effects, inOrder.ids(counter), idPlaces);
            if (!alignment.pairs().isEmpty()) {
                plan = gaps.filled(counter, count, alignment.pairs());
            }
            if (alignment.isUncertain()) {
                uncertain.add(counter);
            }
        }
        use(plan);
        uncertain.forEach(counter -> search(counter, inOrder));
        isUncertain = !uncertain.isEmpty();
    }

    /** Finds ids that an alignment cannot see, such as those in a hash. */
    private void search(int counter, IdPlan inOrder) {
        int count = execution.ids().get(counter).kept();
        long[] ids = inOrder.counters().get(counter);
        Optional<IdPlan> fitted = plan.fitted(counter, ids, count, this::distanceWith);
        if (fitted.isEmpty()) {
            return;
        }
        int distance = distanceWith(fitted.get());
        if (distance < execution.distance(original)) {
            use(fitted.get());
        }
    }

    /** Executes the call with a plan, and measures how unlike the original that is. */
    private int distanceWith(IdPlan trial) {
        return attempt.apply(trial).distance(original);
    }

    /** The id of another customer's rejected hold is unused too, but the original call did not work with that hold. */
    private void reuse() {
        Map<RowKey, byte[]> read = relatedReads();
        List<Effect> seen = effects(original, read);
        IdPlan trial = plan;
        boolean isGuess = false;
        for (int counter = 0; counter < TakenIds.COUNTERS; counter++) {
            int count = execution.ids().get(counter).kept();
            List<Long> gaps = plan.markersOfGaps(counter, count);
            List<Long> candidates = unused.at(counter, seen, IdAlignment.placesOf(markedEffects, gaps));
            var alignment = new IdAlignment(markedEffects, gaps, seen, candidates, idPlaces);
            trial = trial.filled(counter, count, alignment.pairs());
            isGuess |= alignment.isUncertain() && candidates.size() > 1;
        }
        Execution reused = attempt.apply(trial);
        // Creating a row that the original call only read does not lower the distance, but shows that the id is right.
        boolean createsWhatWasRead =
                reused.hasOutputOf(original) && !Collections.disjoint(reused.rowsUnlike(execution), read.keySet());
        if (createsWhatWasRead || reused.distance(original) < execution.distance(original)) {
            plan = trial;
            isUncertain |= isGuess;
        }
    }

    /** Returns the rows that the original call only read, and that the fixed build writes, or might with another id. */
    private Map<RowKey, byte[]> relatedReads() {
        Set<String> keyedById = marked.changes().keySet().stream()
                .filter(row -> !execution.changes().containsKey(row))
                .map(RowKey::table)
                .collect(Collectors.toSet());
        Map<RowKey, byte[]> read = new HashMap<>(original.reads());
        read.keySet().removeIf(original.changes()::containsKey);
        read.keySet().removeIf(row -> !marked.changes().containsKey(row) && !keyedById.contains(row.table()));
        return read;
    }

    private List<Effect> effects(Execution side, Map<RowKey, byte[]> read) {
        List<Effect> effects = new ArrayList<>();
        Map<RowKey, byte[]> values = new HashMap<>(read);
        side.changes().forEach((row, change) -> values.put(row, change.after()));
        values.forEach((row, value) -> {
            if (value != null) {
                effects.addAll(parse("row " + row.table(), () -> rowText.apply(row, value)));
            }
        });
        Given output = side.parts();
        if (output.reply().length > 0) {
            effects.addAll(parse("reply", () -> format.formatReply(ByteBuffer.wrap(output.reply()))));
        }
        for (Event event : output.events()) {
            effects.addAll(parse(
                    "event " + event.type(), () -> format.formatEvent(event.type(), ByteBuffer.wrap(event.bytes()))));
        }
        return effects;
    }

    private static List<Effect> parse(String origin, Supplier<String> text) {
        try {
            return Effect.parse(origin, text.get());
        } catch (RuntimeException e) { // the fixed build lacks the table or the type, so it has no counterpart
            return List.of();
        }
    }
}
