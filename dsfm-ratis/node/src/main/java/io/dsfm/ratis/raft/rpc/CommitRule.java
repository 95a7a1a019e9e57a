package io.dsfm.ratis.raft.rpc;

import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/** Raft's commit rule (Ongaro and Ousterhout 2014, section 5.4.2). */
final class CommitRule {

    static final long NONE = 0;

    private CommitRule() {}

    /**
     * Returns the highest index that a majority has on disk, provided that the entry is from the leader's term. An
     * entry from an older term is committed only indirectly, by a later entry from the current term (figure 8).
     *
     * @param matchIndices the durable match index of every voter, including the leader; sorted in place
     * @param leaderTerm the term in which the match indices were observed
     * @param termOf maps an index of the leader's log to its term
     * @return the commit index, or {@link #NONE}
     */
    static long committed(long[] matchIndices, long leaderTerm, LongUnaryOperator termOf) {
        long index = majorityIndex(matchIndices);
        return index > NONE && termOf.applyAsLong(index) == leaderTerm ? index : NONE;
    }

    /** Returns the highest index that a majority has on disk, whatever its term. Sorts the argument. */
    static long majorityIndex(long[] matchIndices) {
        Arrays.sort(matchIndices);
        return matchIndices[(matchIndices.length - 1) / 2];
    }
}
