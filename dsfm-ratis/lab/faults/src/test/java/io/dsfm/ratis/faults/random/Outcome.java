package io.dsfm.ratis.faults.random;

import java.util.List;
import java.util.Optional;

/** How the run of a plan ended. It is undecided if overload has kept it from finishing its checks. */
record Outcome(Plan plan, List<Violation> violations, boolean isUndecided, Coverage coverage) {

    /** The plan without the steps that had no effect. */
    Plan effective() {
        return plan.keeping(coverage::tookEffect);
    }

    /** A known failure has its own name, and any other that of its check. */
    String nameOf(Violation violation) {
        return KnownFailure.of(this, violation).map(Step::name).orElse("new " + Step.name(violation.check()));
    }

    List<String> failures() {
        return violations.stream().map(this::nameOf).distinct().toList();
    }

    /** Returns the name of the first failure that is not known. */
    Optional<String> newFailure() {
        return violations.stream()
                .filter(violation -> KnownFailure.of(this, violation).isEmpty())
                .findFirst()
                .map(this::nameOf);
    }

    /** Whether it has a new failure that counts only if a second run has it too. */
    boolean needsConfirmation() {
        return violations.stream().anyMatch(this::needsConfirmation);
    }

    private boolean needsConfirmation(Violation violation) {
        return violation.needsConfirmation() && KnownFailure.of(this, violation).isEmpty();
    }

    /** Drops the failures that a second run does not confirm. */
    Outcome confirmedBy(Outcome second) {
        List<Violation> confirmed = violations.stream()
                .filter(violation ->
                        !needsConfirmation(violation) || second.failures().contains(nameOf(violation)))
                .toList();
        return new Outcome(plan, confirmed, isUndecided, coverage);
    }

    boolean hasLogged(String text) {
        return coverage.lines().stream().anyMatch(line -> line.contains(text));
    }
}
