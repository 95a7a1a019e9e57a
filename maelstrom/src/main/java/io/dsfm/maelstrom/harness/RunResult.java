package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.harness.fault.FaultKind;
import io.dsfm.maelstrom.harness.net.NetworkCounts;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/**
 * The result of one test.
 *
 * @param directory holds the options, history and logs
 * @param repeatCommand the shell command that repeats the test
 * @param okCounts successful operations per function
 * @param operations the number of invoked operations
 * @param faults the number of effective faults per kind
 * @param killed the number of processes killed
 * @param outage the longest outage with a quorum available
 * @param isTruncatedTail whether log truncation after results were released could explain every anomaly
 * @param answered the operations that succeeded, or that the application refused
 */
public record RunResult(
        RunOptions options,
        Outcome outcome,
        String explanation,
        Path directory,
        String repeatCommand,
        Map<String, Integer> okCounts,
        int operations,
        Map<FaultKind, Integer> faults,
        Elections elections,
        int killed,
        Outage outage,
        NetworkCounts messages,
        boolean isTruncatedTail,
        VariantFaults variantFaults,
        int answered) {

    /**
     * The only workload that stays valid if released results are truncated from the log. Even {@code unique-ids} can
     * then issue an id twice.
     */
    private static final String STATELESS = "echo";

    /** Creates the result of a run without a faulty variant, in which only the successful operations were answered. */
    public RunResult(
            RunOptions options,
            Outcome outcome,
            String explanation,
            Path directory,
            String repeatCommand,
            Map<String, Integer> okCounts,
            int operations,
            Map<FaultKind, Integer> faults,
            Elections elections,
            int killed,
            Outage outage,
            NetworkCounts messages,
            boolean isTruncatedTail) {
        this(
                options,
                outcome,
                explanation,
                directory,
                repeatCommand,
                okCounts,
                operations,
                faults,
                elections,
                killed,
                outage,
                messages,
                isTruncatedTail,
                VariantFaults.NONE,
                okCounts.values().stream().reduce(0, Integer::sum));
    }

    public enum Outcome {
        /** The history is valid, and enough operations succeeded. */
        VALID,
        /** The history is invalid. */
        REFUTED,
        /** The checker reached its limits without a verdict. */
        UNKNOWN,
        /** The history is valid, but too few operations succeeded for that to mean anything. */
        VACUOUS,
        /** A node violated the protocol, exited, failed to start, or did not recover from the faults. */
        BROKEN,
        /** Enough operations succeeded, but the history was not checked. */
        UNCHECKED;

        /** The name used in reports, where failures stand out in capitals. */
        public String label() {
            return this == VALID || this == UNCHECKED ? name().toLowerCase(Locale.ROOT) : name();
        }
    }

    /** Whether the run passed, given the guarantees of its release level. */
    public boolean isExpected() {
        return outcome == Outcome.VALID || outcome == Outcome.UNCHECKED || isRefutedAsDocumented();
    }

    boolean isExpectedAndAvailable() {
        return isExpected() && !outage.isTooLong();
    }

    /** Whether the run found only the anomalies that {@code local} permits after a leader change. */
    public boolean isRefutedAsDocumented() {
        return outcome == Outcome.REFUTED
                && options.release().equals("local")
                && isTruncatedTail
                && !options.workload().equals(STATELESS)
                && mayHaveLostLeader();
    }

    /** Requires an effective fault, and a new term unless the elections are unknown. */
    private boolean mayHaveLostLeader() {
        if (elections.isSingleTerm()) {
            return false;
        }
        boolean hasLossyLinks = messages.lost() > 0;
        return hasLossyLinks || faults.keySet().stream().anyMatch(fault -> fault != FaultKind.CLOCK);
    }

    public String verdict() {
        return isRefutedAsDocumented() ? "refuted, as documented" : outcome.label();
    }
}
