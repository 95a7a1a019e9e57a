package io.dsfm.ratis.node.query;

import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.query.QueryCount.Voter;
import io.dsfm.ratis.proto.RefusalReason;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies the release policy to queries. Under {@code agree:N} it asks all of the node's instances, and under {@code majority}
 * all voters. Under any other policy, one instance answers.
 *
 * <p>Answers are comparable only at one entry, so each round pins the query to the end of the log. If an instance has already
 * passed that entry, the next round pins it further ahead, where the query waits for the instance. If the log stops short of that
 * entry, the next round takes its end again. No input waits for a round.
 *
 * <p>Threading: the release duty cycle. Any thread may call the public methods.
 */
public final class QueryAgreement {

    private static final int ROUNDS_MAX = 16;
    /** A log that has not grown for this long is not expected to reach a later entry. */
    private static final long QUIET_MILLIS = 10;

    private final Queries queries;
    private final ReleaseCycle cycle;
    private final boolean needsMajority;
    private final int instancesNeeded;

    private volatile @Nullable QueryPeers peers;
    /** The last round that had a voter quarantined. */
    private long blamingRound;
    /** The rounds up to this one may count that voter, so they blame nobody. They could otherwise outvote everybody in turn. */
    private long staleThroughRound;

    private long rounds;

    private record Request(String caller, byte[] query, QueryTicket ticket, CompletableFuture<byte[]> reply) {}

    QueryAgreement(Queries queries, ReleaseCycle cycle, ReleasePolicy policy) {
        this.queries = queries;
        this.cycle = cycle;
        this.needsMajority = policy instanceof ReleasePolicy.Majority;
        this.instancesNeeded = ReleasePolicy.instancesNeeded(policy);
    }

    /** Call it before the first query. */
    public void connect(QueryPeers group) {
        peers = group;
    }

    /** Whether the policy compares answers. */
    public boolean isRequired() {
        return needsMajority || instancesNeeded > 1;
    }

    /**
     * Returns the digest of the current state, once enough instances agree on it. Each keeps its own among its samples. Call it
     * only if agreement {@link #isRequired}.
     */
    public CompletableFuture<Long> stateDigest() {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        cycle.submit(() -> ask(Queries.DIGEST_CALLER, new byte[0], new QueryTicket(), reply));
        return reply.thenApply(answer -> ByteBuffer.wrap(answer).getLong());
    }

    /** Completes {@code reply} with the query's answer. */
    void ask(String caller, byte[] query, QueryTicket ticket, CompletableFuture<byte[]> reply) {
        if (isRequired()) {
            new Round(new Request(caller, query, ticket, reply), 1, 0).start();
        } else {
            queries.ask(caller, query, ticket, reply);
        }
    }

    /** Returns this node's vote on another node's query. Queues it inline if possible, since the next entry may be close behind. */
    public CompletableFuture<QueryVote> vote(PinnedQuery query, QueryTicket ticket) {
        return CompletableFuture.supplyAsync(() -> queries.vote(voting(), query, ticket, false), cycle::runInline)
                .thenCompose(vote -> vote);
    }

    /** A node has several instances here only while the policy is being changed. */
    private Instance voting() {
        return Objects.requireNonNullElse(
                queries.furthest(each -> true), queries.instances().get(0));
    }

    /** The leader reports that a majority has contradicted this vote of this node. */
    public void onOutvoted(QueryVote.Answered vote) {
        cycle.submit(() -> quarantine(vote));
    }

    private void quarantine(QueryVote.Answered vote) {
        for (Instance instance : queries.instances()) {
            if (instance.isTrusted()
                    && vote.source().equals(new QueryVote.Source(instance.ordinal(), instance.rebuilds()))) {
                raise(vote, "its answer to a query was outvoted");
                cycle.onOutvoted(instance);
            }
        }
    }

    private void raise(QueryVote.Answered vote, String description) {
        QueryVote.Point point = vote.point();
        cycle.onDivergence(new Divergence(
                Divergence.GROUP,
                vote.source().instance(),
                point.sequence(),
                point.entry().index(),
                description));
    }

    private long lastIndex() {
        long appended = queries.feed().lastIndex(); // the maximum while the feed is closed
        return Math.max(cycle.readIndex(), appended == Long.MAX_VALUE ? 0 : appended);
    }

    /** One attempt to get enough equal answers at one entry. Votes that arrive after its end are still compared. */
    private final class Round {

        private final long number = ++rounds;
        private final Request request;
        private final int attempt;
        private final int entriesAhead;
        private final PinnedQuery pinned;
        private final Set<Voter> blamed = new HashSet<>();

        private volatile boolean isOver;

        Round(Request request, int attempt, int entriesAhead) {
            this.request = request;
            this.attempt = attempt;
            this.entriesAhead = entriesAhead;
            this.pinned = new PinnedQuery(lastIndex() + entriesAhead, request.caller, request.query);
        }

        void start() {
            QueryTicket ticket = request.ticket.until(() -> isOver);
            Map<Voter, CompletableFuture<QueryVote>> votes = new LinkedHashMap<>();
            int needed = instancesNeeded;
            if (needsMajority) {
                QueryPeers group = Objects.requireNonNull(peers);
                List<String> voters = group.voters();
                needed = voters.size() / 2 + 1;
                votes.put(
                        new Voter(group.self(), true, voters.contains(group.self())),
                        queries.vote(voting(), pinned, ticket, true));
                for (String node : voters) {
                    if (!node.equals(group.self())) {
                        votes.put(new Voter(node, false, true), group.ask(node, pinned, ticket));
                    }
                }
            } else {
                for (Instance instance : queries.instances()) {
                    votes.put(new Voter(instance.toString(), true, true), queries.vote(instance, pinned, ticket, true));
                }
            }
            QueryCount count = new QueryCount(needed, votes.keySet());
            votes.forEach((voter, future) -> {
                var unused = future.thenAccept(vote -> cycle.submit(() -> onVote(count, voter, vote)));
            });
            watchLog(-1);
        }

        private void watchLog(long previousIndex) {
            long index = lastIndex();
            if (isOver || index >= pinned.index()) {
                return;
            }
            if (index == previousIndex) {
                retry(0);
            } else {
                CompletableFuture.delayedExecutor(QUIET_MILLIS, TimeUnit.MILLISECONDS, cycle::submit)
                        .execute(() -> watchLog(index));
            }
        }

        private void onVote(QueryCount count, Voter voter, QueryVote vote) {
            count.add(voter, vote);
            if (!isOver) {
                conclude(count, vote);
            }
            Map<Voter, QueryVote.Answered> outvoted = count.outvoted();
            outvoted.forEach(this::blame);
            QueryVote.Answered tied = count.isComplete() && outvoted.isEmpty() ? count.contradicted() : null;
            if (tied != null) {
                raise(tied, "the answers to a query differ, and none has a majority");
            }
        }

        private void conclude(QueryCount count, QueryVote last) {
            QueryVote.Answered agreed = count.agreed();
            if (agreed != null) {
                isOver = true;
                request.reply.complete(agreed.answer());
            } else if (last instanceof QueryVote.Missed) {
                retry(Math.max(1, 2 * entriesAhead));
            } else if (count.mustRefuse()) {
                isOver = true;
                request.reply.completeExceptionally(count.refusal());
            }
        }

        private void retry(int ahead) {
            isOver = true;
            if (attempt < ROUNDS_MAX && !request.ticket.isCallerGone()) {
                new Round(request, attempt + 1, ahead).start();
            } else {
                request.reply.completeExceptionally(new RefusedException(
                        RefusalReason.BUSY, "the instances did not answer the query at the same entry; retry it"));
            }
        }

        private void blame(Voter voter, QueryVote.Answered vote) {
            boolean isStale = number <= staleThroughRound && number != blamingRound;
            if (isStale || blamed.contains(voter)) {
                return;
            }
            blamed.add(voter);
            blamingRound = number;
            staleThroughRound = rounds;
            if (voter.isLocal()) {
                quarantine(vote);
            } else {
                Objects.requireNonNull(peers).tellOutvoted(voter.name(), vote);
            }
        }
    }
}
