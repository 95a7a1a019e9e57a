package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.fault.call.CallAnswer;
import io.dsfm.ratis.core.fault.call.CallPoll;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.release.CallStandings;
import io.dsfm.ratis.node.release.CheckpointAgent;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's proposals about calls to the leader, and runs the leader's {@link CallPoll}.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread.
 */
public final class CallProtocol {

    private final String self;
    private final Leadership leadership;
    private final PeerNetwork network;
    private final CallStandings standings;
    private final DisputeProtocol.DecisionLog decisionLog;

    /** This node's proposals that are on their way to the leader. */
    private final Set<Skip> sent = ConcurrentHashMap.newKeySet();

    private final Set<Skip> received = ConcurrentHashMap.newKeySet();
    private @Nullable Round round;

    /** The poll of one term, until the next decision. */
    private final class Round implements CallPoll.Effects {
        private final long term;
        private final long decisionIndex;
        private final CallPoll poll;
        private final Queue<Runnable> answers = new ConcurrentLinkedQueue<>();
        private CompletableFuture<?> writing = CompletableFuture.completedFuture(null);

        private Round(long term, long decisionIndex) {
            this.term = term;
            this.decisionIndex = decisionIndex;
            this.poll = new CallPoll(leadership.rules().policy(), decisionIndex, this);
        }

        @Override
        public void ask(String voter, Skip proposal) {
            CompletableFuture<CallAnswer> reply = voter.equals(self)
                    ? standings.answer(proposal)
                    : PeerRequests.ask(
                                    network, voter, Peer.Request.newBuilder().setCallPoll(PeerCodec.encode(proposal)))
                            .thenApply(message -> decode(message.getCallReport()));
            reply.whenComplete((answer, failure) -> answers.add(() -> poll.onAnswer(voter, proposal, answer)));
        }

        @Override
        public void decide(Input.Decision decision) {
            if (writing.isDone()) {
                CheckpointAgent checkpoints = leadership.execution().release().checkpoints();
                writing = checkpoints
                        .fits(Objects.requireNonNull(decision.skip()))
                        .thenCompose(fits -> fits
                                ? decisionLog.decide(decision, decisionIndex)
                                : CompletableFuture.completedFuture(0L));
            }
        }
    }

    public CallProtocol(
            Leadership leadership,
            PeerNetwork network,
            CallStandings standings,
            DisputeProtocol.DecisionLog decisionLog) {
        this.self = leadership.log().self();
        this.leadership = leadership;
        this.network = network;
        this.standings = standings;
        this.decisionLog = decisionLog;
    }

    /** Asks the leader to fail or skip a call. Repeat it at each tick until the call is decided. */
    public void propose(Skip proposal) {
        String leader = leadership.log().leaderId();
        if (self.equals(leader)) {
            received.add(proposal);
        } else if (leader != null && sent.add(proposal)) {
            PeerRequests.ask(network, leader, Peer.Request.newBuilder().setCallProposal(PeerCodec.encode(proposal)))
                    .whenComplete((reply, failure) -> sent.remove(proposal));
        }
    }

    /** Takes the next steps. {@code leaderTerm} is negative unless this node leads. */
    public void tick(long leaderTerm) {
        standings.proposal().ifPresent(this::propose);
        List<Skip> proposals = List.copyOf(received);
        received.clear();
        if (leaderTerm < 0) {
            round = null;
            return;
        }
        EntryFeed feed = leadership.execution().feed();
        long decisionIndex = feed.decisions().lastIndex();
        if (round == null || round.term != leaderTerm || round.decisionIndex != decisionIndex) {
            round = new Round(leaderTerm, decisionIndex);
        }
        long nowNanos = System.nanoTime();
        for (Skip proposal : proposals) {
            if (feed.admits(proposal)) {
                round.poll.onProposal(proposal, nowNanos);
            }
        }
        for (Runnable answer = round.answers.poll(); answer != null; answer = round.answers.poll()) {
            answer.run();
        }
        round.poll.tick(leadership.members().voters(), nowNanos);
    }

    public void onProposal(Peer.Call call) {
        received.add(PeerCodec.decode(call));
    }

    public CompletableFuture<Peer.CallReport> onPoll(Peer.Call call) {
        return standings.answer(PeerCodec.decode(call)).thenApply(CallProtocol::encode);
    }

    private static Peer.CallReport encode(CallAnswer answer) {
        return Peer.CallReport.newBuilder()
                .setDecisionIndex(answer.decisionIndex())
                .setStanding(Peer.CallReport.Standing.valueOf(answer.standing().name()))
                .setWaited(answer.hasWaited())
                .setTrace(Peer.CallReport.Trace.valueOf(answer.trace().name()))
                .build();
    }

    private static CallAnswer decode(Peer.CallReport report) {
        return new CallAnswer(
                report.getDecisionIndex(),
                CallAnswer.Standing.valueOf(report.getStanding().name()),
                report.getWaited(),
                CallAnswer.Trace.valueOf(report.getTrace().name()));
    }
}
