package io.dsfm.ratis.faults.random;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Shortens a failing schedule. A failure may depend on timing, so the result has failed once, but need not be minimal. */
final class Reduction {

    private Reduction() {}

    /**
     * Drops each family of steps, then each kind, and then each step, unless the failure then stays away.
     *
     * @param fails runs a plan, at most {@code runsMax} times in all
     */
    static Plan of(Plan failing, int runsMax, Predicate<Plan> fails) {
        List<Function<Step, Object>> groupings = List.of(step -> step.action().family, Step::kind, Step::number);
        Set<Plan> tried = new HashSet<>(List.of(failing));
        Plan smallest = failing;
        for (Function<Step, Object> grouping : groupings) {
            for (Object group :
                    smallest.steps().stream().map(grouping).distinct().toList()) {
                Plan smaller = smallest.keeping(step -> !grouping.apply(step).equals(group));
                if (tried.size() > runsMax) {
                    return smallest;
                }
                boolean isNew = tried.add(smaller);
                if (isNew && fails.test(smaller)) {
                    smallest = smaller;
                }
            }
        }
        return smallest;
    }
}
