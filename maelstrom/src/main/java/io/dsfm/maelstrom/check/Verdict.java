package io.dsfm.maelstrom.check;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A checker's verdict on a history.
 *
 * @param findings the anomalies and their operations, or the reason for an unknown outcome; empty if valid
 * @param isTruncatedTail whether the history is invalid, but log truncation after results were released could explain
 *     every finding; no release level permits any other anomaly
 */
public record Verdict(Outcome outcome, List<String> findings, boolean isTruncatedTail) {

    static final int MAX_FINDINGS = 20;

    /** Prefixes of the findings that truncation can explain. Phantoms, duplicates and aborted reads are excluded. */
    private static final Pattern TRUNCATED_TAIL = Pattern.compile("(key .* is not linearizable|incompatible order"
            + "|lost|stale|vanished|decreased|out of bounds|not a possible sum|issued twice|committed offset went back"
            + "|two messages at one offset|one message at two offsets|(G0|G1c|G-single|G2)(-realtime)?):? ");

    public enum Outcome {
        /** The history satisfies the workload's consistency model. */
        VALID,
        /** The history violates the model. */
        INVALID,
        /** The checker reached a limit before it could decide. */
        UNKNOWN
    }

    static Verdict of(List<String> findings) {
        return new Verdict(
                findings.isEmpty() ? Outcome.VALID : Outcome.INVALID,
                List.copyOf(findings.subList(0, Math.min(findings.size(), MAX_FINDINGS))),
                !findings.isEmpty()
                        && findings.stream()
                                .allMatch(finding ->
                                        TRUNCATED_TAIL.matcher(finding).lookingAt()));
    }

    /** A one-line summary, or empty if there are no findings. */
    public String summary() {
        return findings.isEmpty() ? "" : findings.size() + " findings, the first: " + findings.get(0);
    }

    public static Verdict unknown(String why) {
        return new Verdict(Outcome.UNKNOWN, List.of(why), false);
    }
}
