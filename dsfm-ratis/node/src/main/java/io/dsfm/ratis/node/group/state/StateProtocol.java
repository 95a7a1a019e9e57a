package io.dsfm.ratis.node.group.state;

import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.coordination.DisputeProtocol;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.group.state.StateMessages.Reply;
import io.dsfm.ratis.node.group.state.StateMessages.Request;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.StateSamples.IfSlow;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.proto.Peer.StatePoll.Purpose;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges state digests with the voters, for this node's snapshots and for its {@link StateJudge}.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread. Nothing blocks.
 */
public final class StateProtocol {
    /** A voter that takes longer to answer is probably down. */
    private static final long PING_MILLIS = 250;

    /** How long a snapshot waits for any other voter to start watching. */
    private static final long WATCH_MILLIS = 1_000;

    private final String self;
    private final Leadership leadership;
    private final PeerNetwork network;
    private final Execution execution;
    private final StateJudge judge;
    private volatile @Nullable UncomparedSnapshot uncompared;

    /** The polls of snapshots, which continue while the file is being written. */
    private final Queue<StatePoll> polls = new ConcurrentLinkedQueue<>();

    public StateProtocol(Leadership leadership, PeerNetwork network, DisputeProtocol.DecisionLog decisions) {
        this.self = leadership.log().self();
        this.leadership = leadership;
        this.network = network;
        this.execution = leadership.execution();
        this.judge = new StateJudge(leadership, this::poll, this::withholdsSnapshot, decisions);
    }

    public void tick() {
        polls.removeIf(StatePoll::isComplete);
        polls.forEach(StatePoll::advance);
        judge.tick(System.nanoTime());
    }

    /** Prepares all instances for {@link #compare}. Returns the first entry that none of them has passed without a digest. */
    public CompletableFuture<Long> watch() {
        // Silent voters are found first, because the others' watches would run out while this node waits for them.
        Map<String, CompletableFuture<Reply>> pings = askAll(Purpose.READ);
        return highestIndex(pings.values(), PING_MILLIS).thenCompose(unused -> {
            Map<String, CompletableFuture<Reply>> watches = askAll(Purpose.WATCH);
            watches.keySet()
                    .removeIf(
                            node -> pings.containsKey(node) && !pings.get(node).isDone());
            return highestIndex(watches.values(), WATCH_MILLIS);
        });
    }

    private static CompletableFuture<Long> highestIndex(
            Collection<CompletableFuture<Reply>> replies, long timeoutMillis) {
        CompletableFuture<Long> highest = CompletableFuture.completedFuture(0L);
        for (CompletableFuture<Reply> reply : replies) {
            CompletableFuture<Long> index = reply.thenApply(Reply::lastIndex).exceptionally(failure -> 0L);
            highest = highest.thenCombine(index.completeOnTimeout(0L, timeoutMillis, TimeUnit.MILLISECONDS), Math::max);
        }
        return highest;
    }

    /** Ends a watch, in case no comparison has followed. */
    public void unwatch() {
        askAll(Purpose.UNWATCH);
    }

    /** Ends the watch, and starts to compare the state that a snapshot captures. */
    public StatePoll compare(StatePoint point) {
        StatePoll poll = poll(Purpose.SNAPSHOT, point);
        polls.add(poll);
        return poll;
    }

    /** A snapshot is about to be published. The poll is null if another node has written it. */
    public void onSnapshot(@Nullable StatePoll poll) {
        uncompared = poll != null && poll.lacksOthers()
                ? new UncomparedSnapshot(poll.point().index(), self, execution, this::compare)
                : null;
    }

    /** See {@link UncomparedSnapshot#maySend}. */
    public boolean maySend(long snapshotIndex) {
        UncomparedSnapshot known = uncompared;
        return known == null || known.maySend(snapshotIndex);
    }

    private boolean withholdsSnapshot() {
        UncomparedSnapshot known = uncompared;
        return known != null && known.isWithheld();
    }

    private StatePoll poll(Purpose purpose, StatePoint point) {
        Request request = new Request(purpose, point);
        StatePoll poll = new StatePoll(point, self, leadership.members().voters(), node -> ask(node, request));
        poll.advance();
        return poll;
    }

    private Map<String, CompletableFuture<Reply>> askAll(Purpose purpose) {
        Request request =
                new Request(purpose, execution.mostAdvanced().progress().point());
        Map<String, CompletableFuture<Reply>> replies = new HashMap<>(Map.of(self, ask(self, request)));
        leadership.members().voters().forEach(voter -> replies.computeIfAbsent(voter, node -> ask(node, request)));
        return replies;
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
        if (request.purpose() != Purpose.READ) {
            execution.instances().forEach(instance -> prepare(instance, from, request));
        }
        if (request.purpose() == Purpose.SNAPSHOT || request.purpose() == Purpose.DISPUTE && !from.equals(self)) {
            judge.examine(point);
        }
        return new Reply(
                execution.feed().lastIndex(), execution.release().states().votes(point));
    }

    private void prepare(Instance instance, String from, Request request) {
        long index = request.point().index();
        switch (request.purpose()) {
            case WATCH -> instance.samples.watch(from, index);
            case UNWATCH -> instance.samples.unwatch(from, Long.MAX_VALUE);
            case SNAPSHOT -> {
                boolean wouldDelayResults = execution.release().isLeader()
                        && execution.instances().stream()
                                        .filter(Instance::isTrusted)
                                        .count()
                                < 2;
                instance.samples.request(index, wouldDelayResults ? IfSlow.NEVER : IfSlow.WHEN_IDLE);
                instance.samples.unwatch(from, index);
            }
            case DISPUTE -> instance.samples.request(index, IfSlow.ALWAYS);
            case READ, UNRECOGNIZED -> {}
        }
        instance.signal();
    }
}
