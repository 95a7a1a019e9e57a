package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.stored.tables.TakenIds;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The ids that the group's calls used up and the fixed build's did not, for each counter.
 *
 * <p>Threading: the replay's thread.
 */
final class UnusedIds {
    private static final Pattern ID = Pattern.compile("\\d{1,18}");

    private final List<Set<Long>> counters = List.of(new HashSet<>(), new HashSet<>());

    void onCall(Execution original, IdMatcher.Match fixed) {
        for (int counter = 0; counter < TakenIds.COUNTERS; counter++) {
            Set<Long> unused = counters.get(counter);
            TakenIds taken = original.ids().get(counter);
            fixed.plan()
                    .sequences()
                    .get(counter)
                    .from(taken.first())
                    .limit(taken.kept())
                    .forEach(unused::add);
            int kept = fixed.execution().ids().get(counter).kept();
            fixed.plan().ids(counter).stream().limit(kept).forEach(unused::remove);
        }
    }

    boolean isEmpty(int counter) {
        return counters.get(counter).isEmpty();
    }

    /** Returns the unused ids that the effects have in any of these places, in ascending order. */
    List<Long> at(int counter, List<Effect> effects, Set<String> places) {
        return effects.stream()
                .flatMap(effect -> effect.values().entrySet().stream())
                .filter(value -> places.contains(value.getKey())
                        && ID.matcher(value.getValue()).matches())
                .map(value -> Long.valueOf(value.getValue()))
                .filter(counters.get(counter)::contains)
                .distinct()
                .sorted()
                .toList();
    }
}
