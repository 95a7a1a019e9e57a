package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.member.JoinRule;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.fault.call.CallAnswer;
import io.dsfm.ratis.core.release.Watermark;
import java.util.List;

/** What nodes say to each other: Raft's own messages, and those of the framework's link. */
sealed interface Wire {

    /** The term of the sender. */
    long term();

    /** Whether it is for one who has spoken before. */
    default boolean isTold() {
        return this instanceof Answer
                || this instanceof Enrolled
                || this instanceof Executed
                || this instanceof CallAnswered;
    }

    /** Raft's entries, or none; and, on the link, what the leader has and has released. */
    record Append(
            long term,
            EntryId previous,
            List<SimEntry> entries,
            long commitIndex,
            long sentTick,
            EntryId leaderLast,
            Watermark watermark)
            implements Wire {}

    /** Up to where the follower's log is the leader's, in memory and on disk; or, refused, where it ends. */
    record Appended(long term, boolean isAccepted, long matchIndex, long flushedIndex, long sentTick) implements Wire {}

    /** A snapshot in place of entries that are not kept any more, and who votes by it. */
    record Install(long term, SimSnapshot snapshot, SimMembers members, long membersIndex, long sentTick)
            implements Wire {}

    /** A request for a vote, with what the candidate has executed. */
    record VoteRequest(long term, boolean isPreVote, EntryId last, long appliedIndex) implements Wire {}

    /** The answer to it; a refusal tells the watermark. */
    record Vote(long term, boolean isPreVote, long electionTerm, boolean isGranted, Watermark watermark)
            implements Wire {}

    /** The last entry that the sender holds and has executed, and its last result. */
    record Executed(long term, EntryId last, CheckpointAt computed) implements Wire {}

    /** Asks the leader to fail or skip a call. */
    record CallProposal(long term, Skips.Skip call) implements Wire {}

    /** The leader asks how far a voter has come with a call. */
    record CallQuestion(long term, Skips.Skip call) implements Wire {}

    record CallAnswered(long term, Skips.Skip call, CallAnswer answer) implements Wire {}

    /** A question by a node without data, in the life that it has now. */
    record Enrol(long term, long number, long life) implements Wire {}

    /** The answer to it. */
    record Enrolled(long term, long number, JoinRule.Reply answer) implements Wire {}

    /** A question by a node that is recovering or has no leader. */
    record Question(long term, long number) implements Wire {}

    /** The answer to it, and by which nodes that vote it was given. */
    record Answer(
            long term,
            long number,
            boolean isLeader,
            EntryId last,
            Watermark watermark,
            SimMembers members,
            long membersIndex)
            implements Wire {}
}
