package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.ElectionControl;
import io.dsfm.ratis.raft.rpc.Ballot;
import io.dsfm.ratis.raft.rpc.PeerRpcType;
import io.dsfm.ratis.raft.rpc.RatisState;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;

/** Controls the elections of a Ratis division. */
public record RatisElections(RatisReplica log, PeerNetwork network) implements ElectionControl {

    @Override
    public void setEnabled(boolean isEnabled) {
        RatisState.setElectionsPaused(log.division(), !isEnabled);
    }

    @Override
    public void deferFirstElection() {
        RatisSettings.deferFirstElection(log.server().getProperties());
    }

    @Override
    public void startFirstElection() throws IOException {
        RatisSettings.resetFirstElection(log.server().getProperties());
        if (!startElection(log.self(), log.lastEntry())) {
            advanceTerm(log.term() + 1); // restarts the election timer
        }
    }

    @Override
    public void expireFirstTimeout() throws IOException {
        RatisState.expireFirstTimeout(log.division());
    }

    @Override
    public boolean startElection(String leader) throws IOException {
        EntryId last = log.lastEntry();
        return !last.equals(EntryId.NONE) && startElection(leader, last);
    }

    /** Uses Raft's TimeoutNow request, as {@code leader} would in a leadership transfer. */
    private boolean startElection(String leader, EntryId last) throws IOException {
        return log.server()
                .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(requestOf(leader))
                        .setLeaderLastEntry(
                                TermIndex.valueOf(last.term(), last.index()).toProto())
                        .build())
                .getServerReply()
                .getSuccess();
    }

    @Override
    public void abandonElection() throws IOException {
        RatisState.stepDown(log.division(), log.term() + 1);
    }

    @Override
    public void advanceTerm(long term) throws IOException {
        Ballot.spend(log.division(), term);
        if (log.term() < term) {
            throw new IOException("could not advance to the group's term: term=" + log.term() + ", accepted: " + term);
        }
    }

    @Override
    public CompletableFuture<EntryId> probe(String node, EntryId last) {
        return network.ask(node, PeerMessage.REQUEST_VOTE, preVote(node, last)).thenApply(RatisElections::parse);
    }

    /** Encodes a pre-vote, which all versions support and whose reply has the last entry. */
    public byte[] preVote(String node, EntryId last) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(requestOf(log.self())
                        .setReplyId(RaftPeerId.valueOf(node).toByteString()))
                .setCandidateTerm(log.term() + 1)
                .setCandidateLastEntry(
                        TermIndex.valueOf(last.term(), last.index()).toProto())
                .setPreVote(true)
                .build()
                .toByteArray();
    }

    private static EntryId parse(byte[] reply) {
        try {
            TermIndexProto last = RequestVoteReplyProto.parseFrom(reply).getLastEntry();
            return new EntryId(last.getTerm(), last.getIndex());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("malformed vote reply", e);
        }
    }

    @Override
    public CompletableFuture<Void> transfer(String node, long timeoutMillis) {
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                log.clientId(),
                log.server().getId(),
                log.division().getMemberId().getGroupId(),
                log.nextCallId(),
                RaftPeerId.valueOf(node),
                timeoutMillis);
        return AdminRequest.send(() -> log.server().transferLeadershipAsync(request));
    }

    @Override
    public void fallSilent(long term) {
        PeerRpcType.fallSilent(log.server(), term);
    }

    @Override
    public List<String> responsiveFollowers(long silentMillisMax) {
        return log.division().getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() <= silentMillisMax)
                .sorted(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
                .map(follower -> follower.getId().getId().toStringUtf8())
                .toList();
    }

    private RaftRpcRequestProto.Builder requestOf(String node) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf(node).toByteString())
                .setReplyId(log.server().getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                        log.division().getMemberId().getGroupId()))
                .setCallId(log.nextCallId());
    }
}
