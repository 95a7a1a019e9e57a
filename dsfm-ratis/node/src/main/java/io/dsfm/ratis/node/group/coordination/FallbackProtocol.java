package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.FallbackPoll;
import io.dsfm.ratis.core.FallbackPoll.Question;
import io.dsfm.ratis.core.FallbackVerdict;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.FallbackPeers;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Carries the questions of a {@link FallbackPoll} between nodes.
 *
 * <p>Threading: any thread; non-blocking.
 */
public record FallbackProtocol(String self, Members members, PeerNetwork network, RaftStatus log, Execution execution)
        implements FallbackPeers {

    /** How many of a request's last questions are looked up in the stored results. Checkpoints cover earlier ones. */
    private static final int LOOKUPS_MAX = 16;

    @Override
    public FallbackPoll.Group group() {
        return new FallbackPoll.Group(self, members.voters(), log.isStarted() ? log.leaderId() : null);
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
                .thenApply(verdicts -> withCatchingUp(from, ask.questions(), verdicts))
                .thenCompose(verdicts -> withStoredResults(ask.questions(), verdicts))
                .thenApply(FallbackMessages::encode);
    }

    /**
     * Keeps the asker from overruling, in this node's absence, a result that another leader may have released. A node that
     * lacks the entry or is halted cannot promise an answer: the asker may have to decide before it can be elected.
     */
    private List<FallbackVerdict> withCatchingUp(String from, List<Question> questions, List<FallbackVerdict> known) {
        boolean isStarting = !log.isStarted() || execution.isRestoring();
        boolean isFromLeader = log.isStarted() && from.equals(log.leaderId());
        List<FallbackVerdict> verdicts = new ArrayList<>(known);
        for (int i = 0; i < questions.size(); i++) {
            Question question = questions.get(i);
            if (isFromLeader && question.term() == log.term()) {
                continue; // the asker's own entry
            }
            boolean isCatchingUp = isStarting
                    || known.get(i) == FallbackVerdict.NOT_YET
                            && !execution.release().isHalted()
                            && execution.feed().termAt(question.index()) == question.term();
            if (isCatchingUp) {
                verdicts.set(i, FallbackVerdict.CATCHING_UP);
            }
        }
        return verdicts;
    }

    /**
     * Consults the result stream where the arbiter cannot tell, as after a restart from a later snapshot. If a committed
     * result differs from the asker's fallback, the fallback must not be accepted.
     */
    private CompletableFuture<List<FallbackVerdict>> withStoredResults(
            List<Question> questions, List<FallbackVerdict> known) {
        List<FallbackVerdict> verdicts = new ArrayList<>(known);
        CompletableFuture<?> lookups = CompletableFuture.completedFuture(null);
        for (int i = Math.max(0, questions.size() - LOOKUPS_MAX); i < questions.size(); i++) {
            int at = i;
            Question question = questions.get(i);
            if (known.get(i) == FallbackVerdict.UNKNOWN && execution.isFit() && log.isStarted()) {
                lookups = lookups.thenCompose(previous -> execution.stream().chainDigest(question.sequence()))
                        .thenAccept(stored -> {
                            if (stored != null
                                    && stored != question.chainDigest()
                                    && execution.feed().termAt(question.index()) == question.term()) {
                                verdicts.set(at, FallbackVerdict.SUCCEEDED);
                            }
                        });
            }
        }
        return lookups.thenApply(done -> verdicts);
    }
}
