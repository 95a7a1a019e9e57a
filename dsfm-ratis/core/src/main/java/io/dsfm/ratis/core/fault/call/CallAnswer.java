package io.dsfm.ratis.core.fault.call;

/**
 * A voter's answer in a {@link CallPoll}.
 *
 * @param decisionIndex the last decision that this reflects
 * @param hasWaited whether the voter is stuck in the call, and began it at least one time limit ago
 */
public record CallAnswer(long decisionIndex, Standing standing, boolean hasWaited, Trace trace) {

    /** How far the voter's most promising instance has come with the call. */
    public enum Standing {
        /** It is within its limits, or has yet to reach the call. */
        RUNNING,
        /** It has an outcome. */
        FINISHED,
        /** It has exceeded a limit in the call, or has thrown or crashed. */
        STUCK,
        /** It cannot reach the call without another node's snapshot. */
        UNABLE
    }

    /** What the voter knows about a result without a checkpoint. Only versions up to 1.0 have released such results. */
    public enum Trace {
        NONE,
        /** Such a version came as far as the call, so an absent voter may know of a result. */
        REACHED,
        /** The call may have a result. */
        RESULT
    }
}
