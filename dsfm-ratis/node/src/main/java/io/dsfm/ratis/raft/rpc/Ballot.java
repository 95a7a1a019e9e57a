package io.dsfm.ratis.raft.rpc;

import java.io.IOException;
import java.util.Collection;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;

/**
 * Casts this node's vote. In Raft, a node votes whatever its own configuration says, because the candidate's may be
 * newer. Ratis does not vote while it is a learner, after it was started in the middle of its own promotion or removal,
 * or for a node that it does not know as a voter. A group can then stay without a leader for ever, so these votes are
 * decided here, by Raft's rule.
 *
 * <p>Threading: any thread that may wait for the disk.
 *
 * <p>Source: Ongaro's dissertation, §4.1.
 */
public final class Ballot {

    private Ballot() {}

    /** Answers a request for a vote or pre-vote. A vote is on disk when this returns. */
    static RequestVoteReplyProto cast(RaftServer server, RequestVoteRequestProto request) throws IOException {
        RaftRpcRequestProto call = request.getServerRequest();
        RaftServer.Division division = server.getDivision(ProtoUtils.toRaftGroupId(call.getRaftGroupId()));
        RaftPeerId candidate = RaftPeerId.valueOf(call.getRequestorId());
        synchronized (division) {
            if (wouldAbstain(division, candidate)) {
                return decide(division, candidate, request);
            }
        }
        return server.requestVote(request); // outside the monitor, since Ratis may wait for a role to end
    }

    /** Spends this node's vote in {@code term} on itself without campaigning, unless that vote is already cast. */
    public static void spend(RaftServer.Division division, long term) throws IOException {
        RaftPeerId self = division.getId();
        synchronized (division) {
            if (division.getInfo().isAlive() && isFree(division, term, self)) {
                RatisState.vote(division, term, self, !wouldAbstain(division, self));
            }
        }
    }

    private static boolean wouldAbstain(RaftServer.Division division, RaftPeerId candidate) {
        DivisionInfo info = division.getInfo();
        if (info.isLeader() || !info.isAlive()) {
            return false; // a leader with an outdated configuration soon steps down
        }
        Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
        return info.getLifeCycleState() == LifeCycle.State.STARTING
                || info.getCurrentRole() == RaftPeerRole.LISTENER
                || !VoterChange.lists(voters, candidate)
                || !VoterChange.lists(voters, division.getId());
    }

    /** A rejected candidate does not raise this node's term, so a removed node disturbs no one. */
    private static RequestVoteReplyProto decide(
            RaftServer.Division division, RaftPeerId candidate, RequestVoteRequestProto request) throws IOException {
        TermIndex last = lastEntry(division);
        boolean isGranted = TermIndex.valueOf(request.getCandidateLastEntry()).compareTo(last) >= 0;
        if (isGranted && !request.getPreVote()) {
            isGranted = isFree(division, request.getCandidateTerm(), candidate);
            if (isGranted) {
                RatisState.vote(division, request.getCandidateTerm(), candidate, false);
            }
        }
        return reply(request, isGranted)
                .setTerm(division.getInfo().getCurrentTerm())
                .setLastEntry(last.toProto())
                .build();
    }

    private static boolean isFree(RaftServer.Division division, long term, RaftPeerId candidate) throws IOException {
        long ownTerm = division.getInfo().getCurrentTerm();
        RaftPeerId votedFor = RatisState.votedFor(division);
        boolean hasVotedForAnother = votedFor != null && !votedFor.equals(candidate);
        return term > ownTerm || (term == ownTerm && !hasVotedForAnother);
    }

    private static TermIndex lastEntry(RaftServer.Division division) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last != null) {
            return last;
        }
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        return snapshot != null ? snapshot.getTermIndex() : TermIndex.valueOf(0, 0);
    }

    static RequestVoteReplyProto.Builder reply(RequestVoteRequestProto request, boolean isGranted) {
        return RequestVoteReplyProto.newBuilder().setServerReply(header(request.getServerRequest(), isGranted));
    }

    static RaftRpcReplyProto.Builder header(RaftRpcRequestProto call, boolean isSuccess) {
        return RaftRpcReplyProto.newBuilder()
                .setRequestorId(call.getRequestorId())
                .setReplyId(call.getReplyId())
                .setRaftGroupId(call.getRaftGroupId())
                .setCallId(call.getCallId())
                .setSuccess(isSuccess);
    }
}
