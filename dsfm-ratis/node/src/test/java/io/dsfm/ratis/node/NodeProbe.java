package io.dsfm.ratis.node;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.election.VoteRule.Verdict;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.raft.Membership;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.List;
import java.util.Optional;

/**
 * Shows tests in other packages what a node's status leaves out, or reports too late.
 *
 * <p>Threading: any thread; non-blocking.
 */
public record NodeProbe(DsfmNode node) {

    /** The voters at a committed index, in alphabetical order. */
    public record Voters(long index, List<String> nodes) {}

    /** The last sequence that any instance has executed. */
    public long executedSequence() {
        return node.parts().execution().mostAdvanced().progress().sequence();
    }

    /** Whether the node cannot finish executing its log. */
    public boolean isStuck() {
        return node.parts().execution().isStuck();
    }

    /** Whether only Raft's own rule would keep the node from voting for a candidate that has executed everything. */
    public boolean leavesVoteToRaft(EntryId candidateLast) {
        return node.parts().group().recovery().judge(Long.MAX_VALUE, candidateLast) == Verdict.GRANTED;
    }

    /** Returns nothing if the log names no voters, or while they change. */
    public Optional<Voters> voters() {
        RaftStatus log = node.parts().log();
        Membership members = log.membership();
        if (!members.areFromLog() || !members.areInForce()) {
            return Optional.empty();
        }
        long index = log.commitIndex();
        List<String> nodes = members.votersInForce().stream().sorted().toList();
        // Ratis adopts a received snapshot's index a moment before its voters.
        boolean isInLog = node.parts().log().reader().termAt(index) != UncommittedTail.NO_TERM;
        return isInLog && members.areCurrent() ? Optional.of(new Voters(index, nodes)) : Optional.empty();
    }
}
