package io.dsfm.ratis.core.race;

/** Why an instance was quarantined. */
public enum QuarantineReason {
    THREW,
    /** It did not produce an outcome within the stall timeout after another instance did. */
    STALLED,
    /** Its outcome was outvoted, or contradicts a result. */
    DISAGREED,
    /** It had to roll back to a state older than every retained snapshot, so it restarts from a snapshot. */
    OVERTAKEN,
    /** Its host process exited or stopped responding. */
    LOST,
    /** It runs out of process and lagged so far that it would have blocked the other instances. */
    LEFT_BEHIND,
    /** The group runs an application version that is not installed on this node. */
    WITHOUT_VERSION,
    /** It produced a fallback for an input that another instance, on any node, executed without failing. */
    FAILED,
    /** Its thread was abandoned in a query that exceeded its deadline, or in an input that was skipped or truncated. */
    ABANDONED,
    /** It executed an input that an operator has skipped, or is about to skip. */
    SKIPPED;

    /** Whether the instance detected the problem itself and has already stopped. */
    public boolean isReported() {
        return this == THREW || this == OVERTAKEN || this == LOST || this == ABANDONED || this == WITHOUT_VERSION;
    }
}
