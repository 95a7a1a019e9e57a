package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.fault.call.FallbackPoll;
import io.dsfm.ratis.core.fault.call.FallbackPoll.Question;
import io.dsfm.ratis.core.race.FallbackVerdict;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.FallbackPeers;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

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
        var poll = Peer.FallbackPoll.newBuilder().setDecisionNeeded(request.isDecisionNeeded());
        for (Question each : request.questions()) {
            poll.addQuestionsBuilder()
                    .setTerm(each.term())
                    .setIndex(each.index())
                    .setPosition(each.position())
                    .setSequence(each.sequence())
                    .setChainDigest(each.chainDigest());
        }
        return PeerRequests.ask(
                        network, request.voter(), Peer.Request.newBuilder().setFallbackPoll(poll))
                .exceptionallyCompose(failure -> PeerException.isUnsupported(failure)
                        ? CompletableFuture.completedFuture(Peer.Reply.getDefaultInstance())
                        : CompletableFuture.failedFuture(failure))
                .thenApply(reply ->
                        decode(reply.getFallbackReport(), request.questions().size()));
    }

    /** Returns the verdicts on {@code count} questions. A missing verdict is {@code UNKNOWN}. */
    private static List<FallbackVerdict> decode(Peer.FallbackReport report, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> i < report.getVerdictsCount() ? decode(report.getVerdicts(i)) : FallbackVerdict.UNKNOWN)
                .toList();
    }

    private static FallbackVerdict decode(Peer.FallbackReport.Verdict verdict) {
        return switch (verdict) {
            case CATCHING_UP -> FallbackVerdict.NOT_YET;
            case UNRECOGNIZED -> FallbackVerdict.UNKNOWN;
            default -> FallbackVerdict.valueOf(verdict.name());
        };
    }

    private static Peer.FallbackReport encode(List<FallbackVerdict> verdicts) {
        var report = Peer.FallbackReport.newBuilder();
        verdicts.forEach(verdict -> report.addVerdicts(Peer.FallbackReport.Verdict.valueOf(verdict.name())));
        return report.build();
    }

    public CompletableFuture<Peer.FallbackReport> onPoll(Peer.FallbackPoll poll) {
        List<Question> questions = poll.getQuestionsList().stream()
                .map(each -> new Question(
                        each.getTerm(), each.getIndex(), each.getPosition(), each.getSequence(), each.getChainDigest()))
                .toList();
        if (questions.isEmpty()) {
            throw new IllegalArgumentException("a fallback poll has no question");
        }
        return execution
                .release()
                .fallbacks()
                .answer(questions, poll.getDecisionNeeded())
                .thenApply(FallbackProtocol::encode);
    }
}
