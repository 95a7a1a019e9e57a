package io.dsfm.ratis.raft;

import java.io.IOException;

/**
 * An additional voting rule on top of Raft's. It can reject a candidate that Raft accepts, but not the reverse.
 *
 * <p>Threading: any thread. Only {@link #appliedIndex} may block.
 *
 * <p>Source: the patent family US 2015/0261614 A1: only an instance that has computed every operation up to the last
 * released result may become primary (leader).
 */
public interface ElectionGuard {

    /** The applied index of a candidate that does not report one, such as a plain Ratis server. */
    long UNKNOWN = -1;

    /** Returned instead of a watermark if the guard has no objection. */
    long GRANTED = -1;

    /**
     * The index of the last entry that this node has executed, to be sent with its vote requests. May wait briefly for
     * execution to reach the end of the log, which does not grow during an election.
     */
    long appliedIndex();

    /**
     * Checks a vote or pre-vote request.
     *
     * @param appliedIndex the last index that the candidate has executed, or {@link #UNKNOWN}
     * @param lastLogTerm the term of the candidate's last log entry
     * @param lastLogIndex the index of that entry
     * @return {@link #GRANTED} to leave the decision to Raft; otherwise the index of the last released result known to
     *     this node, which the candidate has not reached
     */
    long judge(String candidate, long appliedIndex, long lastLogTerm, long lastLogIndex);

    /** A pre-vote request came from a candidate whose log is behind this node's. */
    default void onShorterLog(String candidate) {}

    /** A voter rejected this node because it has not executed the entry at {@code watermarkIndex}. */
    void onRefused(String voter, long watermarkIndex);

    /** The leader replied that this node is no longer a member. Ratis closes the division. */
    default void onRemoved() {}

    /**
     * This node has cast and persisted a vote. The candidate learns of it after this method returns.
     *
     * @param candidate another node, or this node if it is campaigning
     * @throws IOException if the vote cannot be recorded, in which case the candidate must not learn of it
     */
    default void onVoted(long term, String candidate) throws IOException {}
}
