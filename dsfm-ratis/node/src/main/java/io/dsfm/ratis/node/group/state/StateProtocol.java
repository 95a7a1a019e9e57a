package io.dsfm.ratis.node.group.state;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.race.DisputePolicy;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.coordination.DisputeProtocol;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.group.state.StateMessages.Reply;
import io.dsfm.ratis.node.group.state.StateMessages.Request;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.LocalStates;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.proto.Peer.StatePoll.Effort;
import io.dsfm.ratis.proto.Peer.StatePoll.Purpose;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges state digests with the voters, for this node's snapshots and for its {@link StateJudge}.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread. Nothing blocks.
 */
public final class StateProtocol {

    private final String self;
    private final Leadership leadership;
    private final PeerNetwork network;
    private final Execution execution;
    private final LocalStates states;
    private final StateJudge judge;

    /** Whether the last snapshot lacked votes, so that the next one needs the leader's too. */
    private volatile boolean needsAllVoters;

    /** The polls of snapshots, which continue while the file is being written. */
    private final Queue<StatePoll> polls = new ConcurrentLinkedQueue<>();

    public StateProtocol(Leadership leadership, PeerNetwork network, DisputeProtocol.DecisionLog decisions) {
        this.self = leadership.log().self();
        this.leadership = leadership;
        this.network = network;
        this.execution = leadership.execution();
        this.states = execution.release().states();
        this.judge = new StateJudge(
                leadership, (purpose, point) -> poll(new Request(purpose, point, Effort.NOBODY)), decisions);
    }

    public void tick() {
        polls.removeIf(StatePoll::isComplete);
        polls.forEach(StatePoll::advance);
        states.recheck();
        judge.tick(System.nanoTime());
    }

    public List<String> voters() {
        return leadership.members().voters();
    }

    /** Whether the leader's state stands without a full count. */
    public boolean trustsLeader() {
        return leadership.rules().dispute() == DisputePolicy.TRUST_EARLIEST;
    }

    public boolean needsAllVoters() {
        return needsAllVoters;
    }

    public void needsAllVoters(boolean needs) {
        needsAllVoters = needs;
    }

    /** Has this node's instances take a digest after the first entry from {@code index} on, and returns the request that asks the same of a voter. */
    public Function<String, CompletableFuture<Reply>> watch(long index, Effort effort, Instance writer) {
        Request request = at(index, Purpose.WATCH, effort);
        Reply own = watch(self, request, writer);
        return voter -> voter.equals(self) ? CompletableFuture.completedFuture(own) : ask(voter, request);
    }

    /** Withdraws the last {@link #watch}. */
    public void unwatch(List<String> voters, Effort effort) {
        Stream.concat(Stream.of(self), voters.stream()).distinct().forEach(node -> {
            var unused = ask(node, at(0, Purpose.UNWATCH, effort));
        });
    }

    private static Request at(long index, Purpose purpose, Effort effort) {
        return new Request(purpose, new StatePoint(new EntryId(0, index), 0, 0, 0, 0, false), effort);
    }

    /** Compares a state that stays with its instance. Only the voters that have not passed it take part. */
    public StatePoll compare(StatePoint point) {
        return compare(point, Effort.NOBODY);
    }

    public StatePoll compare(StatePoint point, Effort effort) {
        StatePoll poll = poll(new Request(Purpose.SNAPSHOT, point, effort));
        polls.add(poll);
        return poll;
    }

    private StatePoll poll(Request request) {
        StatePoll poll =
                new StatePoll(request.point(), self, leadership.members().voters(), node -> ask(node, request));
        poll.advance();
        return poll;
    }

    private CompletableFuture<Reply> ask(String node, Request request) {
        if (node.equals(self)) {
            return CompletableFuture.completedFuture(answer(self, request));
        }
        if (!network.featureLevel(node).orElse(FeatureLevel.LATEST).isAtLeast(FeatureLevel.DISPUTES)) {
            return CompletableFuture.completedFuture(Reply.UNABLE);
        }
        return PeerRequests.ask(network, node, Peer.Request.newBuilder().setStatePoll(request.encode()))
                .thenApply(reply -> Reply.decode(reply.getStateReport()));
    }

    public Peer.StateReport onPoll(String from, Peer.StatePoll poll) {
        return answer(from, Request.decode(poll)).encode();
    }

    private Reply answer(String from, Request request) {
        StatePoint point = request.point();
        switch (request.purpose()) {
            case WATCH -> {
                return watch(from, request, null);
            }
            case UNWATCH -> states.unwatch(from);
            case SNAPSHOT, DISPUTE -> {
                states.request(point.index(), isWorthPause(request));
                if (request.purpose() == Purpose.SNAPSHOT || !from.equals(self)) {
                    judge.examine(point);
                }
            }
            case READ, UNRECOGNIZED -> {}
        }
        return reply(execution.feed().lastIndex(), votes(point), false);
    }

    private Reply reply(long lastIndex, List<StateVote> votes, boolean isForecast) {
        return new Reply(lastIndex, execution.leastAdvanced().progress().index(), votes, isForecast);
    }

    private Reply watch(String from, Request request, @Nullable Instance writer) {
        // A digest at a later entry would be wasted.
        long index = execution.feed().lastIndex() > request.point().index()
                ? Long.MAX_VALUE
                : request.point().index();
        List<StateVote> votes = states.watch(from, index, isWorthPause(request), votes(request.point()), writer);
        return reply(execution.feed().lastIndex(), votes, true);
    }

    /** A node whose results an operator has revoked may need the very snapshot that is being confirmed. */
    private List<StateVote> votes(StatePoint point) {
        return execution.release().checkpoints().hasLostChoice()
                ? Collections.nCopies(execution.instances().size(), StateVote.NO_SAY)
                : states.votes(point);
    }

    private boolean isWorthPause(Request request) {
        return request.purpose() == Purpose.DISPUTE
                || request.effort() == Effort.ALL
                || request.effort() == Effort.FOLLOWERS && !execution.release().isLeader();
    }
}
