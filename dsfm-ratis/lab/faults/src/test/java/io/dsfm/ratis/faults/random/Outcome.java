package io.dsfm.ratis.faults.random;

import java.util.List;

/** How the run of a plan ended. It is undecided if overload has kept it from finishing its checks. */
record Outcome(Plan plan, List<Violation> violations, boolean isUndecided, Coverage coverage) {

    /** The plan without the steps that had no effect. */
    Plan effective() {
        return plan.keeping(coverage::tookEffect);
    }

    boolean hasLogged(String text) {
        return coverage.lines().stream().anyMatch(line -> line.contains(text));
    }
}
