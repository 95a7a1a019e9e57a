package io.dsfm.ratis.node.group.state;

import io.dsfm.ratis.core.base.member.VoterPoll;
import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.core.fault.dispute.StateCount;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.node.group.coordination.Polls;
import io.dsfm.ratis.node.group.state.StateMessages.Reply;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the votes of this node and of the voters on one {@link StatePoint}.
 *
 * <p>Threading: any thread. Nothing blocks.
 */
public final class StatePoll {
    /** How long another node may lag, or take for its digest. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final StatePoint point;
    private final String self;
    private final List<String> voters;
    private final Function<String, CompletableFuture<Reply>> ask;
    private final long startNanos = System.nanoTime();
    private final VoterPoll<Reply> poll = new VoterPoll<>();

    /** By node: the furthest that it has executed on its way to the point. */
    private final Map<String, Long> executed = new ConcurrentHashMap<>();

    StatePoll(StatePoint point, String self, List<String> voters, Function<String, CompletableFuture<Reply>> ask) {
        this.point = point;
        this.self = self;
        this.voters = voters;
        this.ask = ask;
    }

    /** Asks the nodes whose votes are incomplete. */
    public void advance() {
        var unused = Polls.ask(poll, awaited(), ask);
    }

    /** Returns the nodes that may still add a vote. */
    private List<String> awaited() {
        Map<String, Reply> replies = poll.lastReplies();
        return Stream.concat(Stream.of(self), voters.stream())
                .filter(node -> !poll.hasFailed(node))
                .filter(node ->
                        !replies.containsKey(node) || replies.get(node).votes().contains(StateVote.PENDING))
                .toList();
    }

    /** Whether this node's instances have answered, and waiting for other nodes is needless or has taken too long. */
    public boolean isComplete() {
        List<String> awaited = awaited();
        return (!awaited.contains(self) || (isOverdue() && count().hasMajority()))
                && (awaited.isEmpty() || count().hasMajority() || isOverdue());
    }

    boolean isOverdue() {
        return System.nanoTime() - startNanos > WAIT_NANOS;
    }

    /** Whether the state of one of this node's instances is the majority's, or nobody contradicts it. */
    public boolean supports(int instance) {
        StateVote own = votesOf(self).get(instance);
        StateCount count = count();
        return own.isCast()
                && (count.hasMajority()
                        ? own.digest() == count.digest()
                        : digests().size() == 1);
    }

    /** Whether any node may still add a vote. */
    public boolean isOpen() {
        return !awaited().isEmpty();
    }

    /** Returns a number that grows while a node is catching up to the point. */
    public long steps() {
        poll.lastReplies()
                .forEach((node, reply) ->
                        executed.merge(node, Math.min(reply.executedIndex(), point.index()), Math::max));
        return executed.values().stream().mapToLong(Long::longValue).sum();
    }

    public OptionalLong confirmed(boolean ignoresAbsent) {
        boolean hasWaited = !isOpen() || isOverdue(); // read before the votes
        return hasWaited || count().hasMajority()
                ? StateCount.confirmed(reported(), voters.size(), ignoresAbsent)
                : OptionalLong.empty();
    }

    private List<List<StateVote>> reported() {
        Map<String, Reply> replies = poll.lastReplies();
        return voters.stream()
                .map(replies::get)
                .filter(Objects::nonNull)
                .map(Reply::votes)
                .toList();
    }

    StateCount count() {
        boolean hasWaited = !isOpen() || isOverdue(); // read before the votes
        List<List<StateVote>> reported = reported();
        StateCount all = StateCount.of(reported, voters.size());
        return hasWaited && all.winsMostVoters(reported, voters.size())
                ? StateCount.of(reported, reported.size())
                : all;
    }

    /** Returns the different states, including those of this node if it is no voter. */
    public Set<Long> digests() {
        return poll.lastReplies().values().stream()
                .flatMap(reply -> reply.votes().stream())
                .filter(StateVote::isCast)
                .map(StateVote::digest)
                .collect(Collectors.toSet());
    }

    List<StateVote> votesOf(String node) {
        Reply reply = poll.lastReplies().get(node);
        return reply == null ? List.of() : reply.votes();
    }

    StatePoint point() {
        return point;
    }
}
