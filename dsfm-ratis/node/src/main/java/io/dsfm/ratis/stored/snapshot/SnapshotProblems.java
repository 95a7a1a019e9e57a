package io.dsfm.ratis.stored.snapshot;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks failures to take, send or receive snapshots, for status and metrics.
 *
 * <p>Threading: any thread.
 */
public final class SnapshotProblems {

    /** The operation of taking a portable snapshot. */
    public static final String OWN = "this node's own snapshot";

    private final Map<String, String> reasons = new TreeMap<>();
    private long failures;

    /** {@code which} names the operation, and is the same for a retry. */
    public synchronized void onFailed(String which, @Nullable String reason) {
        failures++;
        reasons.put(which, String.valueOf(reason));
    }

    /** Counts a snapshot that a variant has failed to restore in a check. */
    public synchronized void onCheckFailed() {
        failures++;
    }

    /** Clears an operation's failure after it succeeded. */
    public synchronized void onSucceeded(String which) {
        reasons.remove(which);
    }

    /** Whether the last attempt to take a portable snapshot has failed. */
    public synchronized boolean isOwnFailing() {
        return reasons.containsKey(OWN);
    }

    public synchronized long failures() {
        return failures;
    }

    /** Describes the current failures, or returns an empty string. */
    public synchronized String describe() {
        return reasons.entrySet().stream()
                .map(problem -> problem.getKey() + ": " + problem.getValue())
                .collect(Collectors.joining("; "));
    }
}
