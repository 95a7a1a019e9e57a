package io.dsfm.ratis.core.fault.recovery;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import java.util.List;

/** How a {@link RecoveryAction.Job} has ended. Any job may end with {@link Failed}. */
public sealed interface JobResult {
    JobResult DONE = new Done();

    record Done() implements JobResult {}

    record Skipped() implements JobResult {}

    record Missing() implements JobResult {}

    record Failed(Cause cause, String message) implements JobResult {
        public enum Cause {
            /** A snapshot is intact, but does not restore. */
            REFUSED,
            /** No intact snapshot connects to the log. */
            DAMAGED,
            OTHER
        }
    }

    /** A member's newest snapshot, which is {@link EntryId#NONE} while it is taking one. */
    record Offered(String node, EntryId entry) implements JobResult {}

    record NoSource(boolean areAllDamaged) implements JobResult {}

    /** The votes of the other voters that have answered. */
    record Votes(List<Vote> votes) implements JobResult {}

    /** A cast vote comes with the last entry of that state. */
    record Vote(String node, StateVote state, EntryId entry) {}
}
