package io.dsfm.ratis.raft.rpc;

import java.util.HashSet;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Counts this node's votes a second time. Ratis takes the lead some time after it has counted, and then checks only that
 * the node is a candidate. If that thread stalls, the node may by then be a candidate in a later term.
 *
 * <p>Threading: any thread.
 */
final class VoteTally {

    private final Set<RaftPeerId> voters = new HashSet<>();
    private long term;

    synchronized void onGranted(RaftPeerId voter, long electionTerm) {
        if (electionTerm > term) {
            term = electionTerm;
            voters.clear();
        }
        if (electionTerm == term) {
            voters.add(voter);
        }
    }

    synchronized boolean hasWon(RaftPeerId self, long leaderTerm, RaftConfiguration members) {
        return VoterChange.isMajority(
                VoterChange.electors(members),
                voter -> voter.equals(self) || leaderTerm == term && voters.contains(voter));
    }
}
