package io.dsfm.ratis.node.group.coordination;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.query.PinnedQuery;
import io.dsfm.ratis.node.query.QueryPeers;
import io.dsfm.ratis.node.query.QueryVote;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Carries pinned queries and their votes between nodes, under the majority policy. A query may outlast the network's timeout, so a
 * voter sends an empty reply after a short wait, and is asked again. It cancels a long query for which nobody asks any more.
 *
 * <p>Threading: any thread; non-blocking.
 */
public final class QueryProtocol implements QueryPeers {

    private static final Peer.QueryVote EMPTY = Peer.QueryVote.getDefaultInstance();
    private static final long POLL_MILLIS = 100;
    /** How long a query waits for its entry, and for the asker's next poll. */
    private static final long PATIENCE_NANOS = 2_000_000_000L;
    /** Bounds the queries that pile up on a voter that lags. */
    private static final int UNANSWERED_MAX = 4_096;

    private final String self;
    private final Members members;
    private final PeerNetwork network;
    private final RaftStatus log;
    private final Execution execution;
    /** Starts at random, so that a restarted node does not collect a vote on an earlier query. */
    private final AtomicLong ids = new AtomicLong(ThreadLocalRandom.current().nextLong());

    private final Map<Key, Running> running = new ConcurrentHashMap<>();
    private final Semaphore unanswered = new Semaphore(UNANSWERED_MAX);

    private record Key(String asker, long id) {}

    private static final class Running {
        final CompletableFuture<Peer.QueryVote> vote = new CompletableFuture<>();
        final long startNanos = System.nanoTime();
        volatile long polledNanos = startNanos;
        volatile boolean isForgotten;
    }

    public QueryProtocol(String self, Members members, PeerNetwork network, RaftStatus log, Execution execution) {
        this.self = self;
        this.members = members;
        this.network = network;
        this.log = log;
        this.execution = execution;
    }

    @Override
    public String self() {
        return self;
    }

    @Override
    public List<String> voters() {
        return members.voters();
    }

    @Override
    public CompletableFuture<QueryVote> ask(String node, PinnedQuery query, QueryTicket ticket) {
        if (!network.featureLevel(node).orElse(FeatureLevel.LATEST).isAtLeast(FeatureLevel.DISPUTES)) {
            return CompletableFuture.completedFuture(busy("it runs a version without the majority policy"));
        }
        Peer.QueryPoll request = Peer.QueryPoll.newBuilder()
                .setId(ids.incrementAndGet())
                .setIndex(query.index())
                .setCaller(query.caller())
                .setQuery(ByteString.copyFrom(query.query()))
                .build();
        return poll(node, request, ticket)
                .exceptionally(failure -> busy(String.valueOf(
                        Objects.requireNonNullElse(failure.getCause(), failure).getMessage())));
    }

    private CompletableFuture<QueryVote> poll(String node, Peer.QueryPoll request, QueryTicket ticket) {
        return PeerRequests.ask(network, node, Peer.Request.newBuilder().setQueryPoll(request))
                .thenCompose(reply -> {
                    QueryVote vote = QueryMessages.decode(reply.getQueryVote());
                    if (vote != null) {
                        return CompletableFuture.completedFuture(vote);
                    }
                    return ticket.isCallerGone()
                            ? CompletableFuture.completedFuture(busy("the query was cancelled"))
                            : poll(node, request, ticket);
                });
    }

    /** If the notice is lost, the next wrong answer causes another. */
    @Override
    public void tellOutvoted(String node, QueryVote.Answered vote) {
        var unused = PeerRequests.ask(
                network, node, Peer.Request.newBuilder().setQueryOutvoted(QueryMessages.withoutAnswer(vote)));
    }

    /** Only the leader may blame an instance, or all could be outvoted together. */
    public void onOutvoted(String from, Peer.QueryAnswer vote) {
        if (log.isStarted() && from.equals(log.leaderId())) {
            execution.queries().agreement().onOutvoted(QueryMessages.decode(vote));
        }
    }

    public CompletableFuture<Peer.QueryVote> onPoll(String from, Peer.QueryPoll poll) {
        if (!log.isStarted() || execution.isRestoring()) {
            return refuse("it is restoring its state");
        }
        Key key = new Key(from, poll.getId());
        Running query = running.get(key);
        if (query == null) {
            if (!unanswered.tryAcquire()) {
                return refuse("it has too many unanswered queries");
            }
            query = start(
                    key,
                    new PinnedQuery(
                            poll.getIndex(), poll.getCaller(), poll.getQuery().toByteArray()));
        }
        query.polledNanos = System.nanoTime();
        boolean isBehind = execution.mostAdvanced().progress().index() < poll.getIndex();
        if (isBehind && query.polledNanos - query.startNanos > PATIENCE_NANOS) {
            return refuse("it has not executed the log yet: index=" + poll.getIndex());
        }
        return query.vote
                .copy()
                .completeOnTimeout(EMPTY, POLL_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(reply -> {
                    if (!reply.equals(EMPTY)) {
                        running.remove(key);
                    }
                    return reply;
                });
    }

    private Running start(Key key, PinnedQuery pinned) {
        Running query = new Running();
        running.put(key, query);
        var unused = execution
                .queries()
                .agreement()
                .vote(pinned, new QueryTicket(() -> query.isForgotten))
                .thenAccept(vote -> {
                    unanswered.release();
                    query.vote.complete(QueryMessages.encode(vote));
                });
        return query;
    }

    /** Forgets the queries that are no longer polled. */
    public void tick() {
        running.forEach((key, query) -> {
            if (System.nanoTime() - query.polledNanos > PATIENCE_NANOS) {
                query.isForgotten = true;
                running.remove(key);
            }
        });
    }

    private static CompletableFuture<Peer.QueryVote> refuse(String why) {
        return CompletableFuture.completedFuture(QueryMessages.encode(busy(why)));
    }

    private static QueryVote busy(String why) {
        return QueryVote.Failed.refused(RefusalReason.BUSY, why);
    }
}
