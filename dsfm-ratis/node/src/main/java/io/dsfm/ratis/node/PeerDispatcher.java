package io.dsfm.ratis.node;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.coordination.DisputeProtocol;
import io.dsfm.ratis.node.group.election.LeaderReturn;
import io.dsfm.ratis.node.group.state.StateProtocol;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.proto.Peer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * Passes each message of {@code peer.proto} to its protocol.
 *
 * <p>Threading: the network's threads; non-blocking.
 */
record PeerDispatcher(
        PeerParts peers,
        CallWatch calls,
        LeaderReturn leaderReturn,
        DisputeProtocol disputes,
        StateProtocol states,
        GroupParts.Callbacks callbacks) {

    void onNotice(String from, byte[] body) {
        Peer.Notice notice = PeerCodec.parse(Peer.Notice.parser(), body);
        switch (notice.getKindCase()) {
            case EXECUTED -> peers.progress.onExecuted(from, notice.getExecuted());
            case COMPUTED -> peers.progress.onComputed(from, notice.getComputed());
            case LEADER_REPORT -> {
                peers.recoveryPolls.onLeader(notice.getLeaderReport());
                peers.catchUp.onLeader(notice.getLeaderReport());
            }
            case DESIGNATED ->
                peers.failover.onDesignated(from, notice.getDesignated().getVoterIndex());
            case LOG_POLL -> {
                if (!peers.removal.tryReportRemoval(from)) {
                    peers.recoveryPolls.onPoll(from, notice.getLogPoll().getPollId());
                }
            }
            case LOG_REPORT -> peers.recoveryPolls.onReply(from, notice.getLogReport());
            case REMOVED -> peers.removal.onRemoved(notice.getRemoved());
            case STALENESS_REQUEST -> peers.staleness.onRequest(from, notice.getStalenessRequest());
            case STALENESS_REPLY -> peers.staleness.onReply(notice.getStalenessReply());
            case JOIN_POLL -> peers.joinPolls.onPoll(from, notice.getJoinPoll());
            case JOIN_REPLY -> peers.joinPolls.onReply(from, notice.getJoinReply());
            case LEGACY_JOIN_REPLY -> peers.joinPolls.onLegacyReply(from, notice.getLegacyJoinReply());
            case KIND_NOT_SET -> {} // from a later version
        }
    }

    /** A malformed request fails, and leaves the connection open. */
    CompletableFuture<byte[]> onRequest(String from, byte[] body) {
        try {
            return answer(from, PeerCodec.parse(Peer.Request.parser(), body))
                    .thenApply(reply -> reply.build().toByteArray());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new PeerException(e.getMessage() + ", from=" + from));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new PeerException("this node is shutting down"));
        }
    }

    private CompletableFuture<Peer.Reply.Builder> answer(String from, Peer.Request request) {
        Peer.Reply.Builder reply = Peer.Reply.newBuilder();
        return switch (request.getKindCase()) {
            case SNAPSHOT_POLL ->
                completedFuture(reply.setSnapshotReport(peers.snapshotPolls.onPoll(request.getSnapshotPoll())));
            case SNAPSHOT_READ ->
                peers.snapshotPolls.onRead(from, request.getSnapshotRead()).thenApply(reply::setSnapshotChunk);
            case SNAPSHOT_SUPPLY ->
                peers.snapshotPolls.onSupply(from, request.getSnapshotSupply()).thenApply(reply::setSnapshotEntry);
            case RELEASED_STATE_POLL ->
                completedFuture(
                        reply.setReleasedStateReport(peers.snapshotPolls.onPoll(request.getReleasedStatePoll())));
            case FALLBACK_POLL ->
                peers.fallbacks.onPoll(request.getFallbackPoll()).thenApply(reply::setFallbackReport);
            case CALL_POLL -> calls.decisions().onPoll(request.getCallPoll()).thenApply(reply::setCallReport);
            case DISPUTE_POLL -> disputes.onRequest(request.getDisputePoll()).thenApply(reply::setDisputeReport);
            case STATE_POLL -> completedFuture(reply.setStateReport(states.onPoll(from, request.getStatePoll())));
            case QUERY_POLL ->
                peers.queries.onPoll(from, request.getQueryPoll()).thenApply(reply::setQueryVote);
            case JAR_READ ->
                callbacks.onJarRequest().apply(request.getJarRead()).thenApply(reply::setJarChunk);
            case POISON -> calls.poison().onRequest(from, request.getPoison()).thenApply(stored -> reply);
            case CALL_PROPOSAL -> acknowledge(() -> calls.decisions().onProposal(request.getCallProposal()));
            case DISSENT -> acknowledge(disputes::onDissent);
            case QUERY_OUTVOTED -> acknowledge(() -> peers.queries.onOutvoted(from, request.getQueryOutvoted()));
            case LEADER_OFFER -> acknowledge(() -> leaderReturn.onOffer(from, request.getLeaderOffer()));
            case LEADER_HOLD -> acknowledge(leaderReturn::hold);
            case HEAP_USAGE -> acknowledge(() -> peers.roomNotices.onNotice(from, request.getHeapUsage()));
            case KIND_NOT_SET -> completedFuture(PeerRequests.UNSUPPORTED.toBuilder());
        };
    }

    private static CompletableFuture<Peer.Reply.Builder> acknowledge(Runnable handler) {
        handler.run();
        return completedFuture(Peer.Reply.newBuilder());
    }
}
