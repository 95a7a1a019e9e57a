package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.FallbackPoll;
import io.dsfm.ratis.core.FallbackVerdict;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.FallbackPeers;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Carries the questions of a {@link FallbackPoll} between nodes.
 *
 * <p>Threading: any thread; non-blocking.
 */
public record FallbackProtocol(String self, Members members, PeerNetwork network, RaftStatus log, Execution execution)
        implements FallbackPeers {

    @Override
    public FallbackPoll.Group group() {
        String leader = log.isStarted() ? log.leaderId() : null;
        return new FallbackPoll.Group(
                self, members.voters(), self.equals(leader) && !log.isLeaderReady() ? null : leader);
    }

    @Override
    public CompletableFuture<List<FallbackVerdict>> ask(FallbackPoll.Request request) {
        byte[] body =
                FallbackMessages.encode(new FallbackMessages.Ask(request.isDecisionNeeded(), request.questions()));
        return network.ask(request.voter(), PeerMessage.PROGRESS, body)
                .exceptionallyCompose(failure -> PeerException.isUnsupported(failure)
                        ? CompletableFuture.completedFuture(new byte[0])
                        : CompletableFuture.failedFuture(failure))
                .thenApply(reply ->
                        FallbackMessages.decodeReply(reply, request.questions().size()));
    }

    public CompletableFuture<byte[]> onRequest(String from, byte[] body) {
        FallbackMessages.Ask ask;
        try {
            ask = FallbackMessages.decodeRequest(body);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new PeerException(e.getMessage() + ", from=" + from));
        }
        return execution
                .release()
                .fallbacks()
                .answer(ask.questions(), ask.isDecisionNeeded())
                .thenApply(FallbackMessages::encode);
    }
}
