package io.dsfm.check.judge;

import io.dsfm.check.observed.Observations;
import io.dsfm.check.project.Application;
import java.util.List;

/**
 * The result of a check.
 *
 * @param findings the most telling one first. The others are usually its consequences
 * @param warnings what did not go wrong in this run but could, and what the run did not cover
 */
public record Verdict(
        Application application,
        Observations observed,
        List<Finding> findings,
        List<String> warnings,
        MethodCounts methods) {

    /** Whether the check passed. */
    public enum Kind {
        PASSED,
        FAILED,
        /** Nothing went wrong, but no input succeeded either. */
        INCONCLUSIVE
    }

    public Kind kind() {
        if (!findings.isEmpty()) {
            return Kind.FAILED;
        }
        return methods.hasSuccessfulInput() ? Kind.PASSED : Kind.INCONCLUSIVE;
    }
}
