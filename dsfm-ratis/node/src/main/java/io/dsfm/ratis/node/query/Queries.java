package io.dsfm.ratis.node.query;

import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.LongQuery;
import io.dsfm.ratis.node.instance.QueryPool;
import io.dsfm.ratis.node.instance.QueryWatch.AbandonedQueryException;
import io.dsfm.ratis.node.instance.RunningQuery;
import io.dsfm.ratis.node.instance.StorageFaults;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.wire.Envelopes;
import io.dsfm.statemachine.internal.FrozenQueries;
import io.dsfm.statemachine.internal.MachineInternals;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs queries, which are linearizable on the leader. An instance answers once its state includes every committed input
 * and every input whose result was released at any level. The answer is held back until that state is releasable.
 * A service's long query reads a frozen view, to which the same rules apply.
 *
 * <p>Threading: {@link #ask} runs in the release duty cycle, so no result is released concurrently. Answers arrive on
 * the threads of the instances and of the pool, and are passed back to the duty cycle.
 *
 * @param feed reports pending rollbacks
 * @param pool runs the queries that are too long for an instance's thread
 */
record Queries(List<Instance> instances, EntryFeed feed, ReleaseCycle cycle, QueryBans bans, QueryPool pool) {

    /** An empty query of this caller is answered with the state's digest. */
    static final String DIGEST_CALLER = "$digest";

    private static final byte[] NO_ANSWER = {};

    /** The state that an answer reflects. */
    record Reflected(long index, long sequence, long position) {

        /** Call it on the instance's thread. */
        static Reflected of(Replica replica) {
            return new Reflected(replica.lastIndex(), replica.sequence(), replica.position());
        }
    }

    /** A query that has been given to an instance, which must first execute the log through {@code readIndex}. */
    private record Asked(
            Instance instance,
            long readIndex,
            byte[] query,
            PendingQueries.Held begun,
            CompletableFuture<byte[]> reply,
            @Nullable Ballot ballot) {

        void onAborted() {
            if (ballot != null) {
                ballot.onAborted();
            }
        }
    }

    /** Runs a client's query, in the pool if it turns out to be long, and completes {@code reply} with its answer. */
    void ask(String caller, byte[] query, QueryTicket ticket, CompletableFuture<byte[]> reply) {
        Asked asked = begin(query, reply);
        if (asked != null) {
            runOnInstance(
                    asked,
                    (instance, replica) -> answerUnlessLong(replica, caller, query),
                    () -> new Pooled(this, asked, caller, ticket).submit());
        }
    }

    /**
     * Runs a pinned query on one instance. The future does not fail.
     *
     * @param isHeld whether the vote waits until the state at its point is releasable
     */
    CompletableFuture<QueryVote> vote(Instance instance, PinnedQuery pinned, QueryTicket ticket, boolean isHeld) {
        if (cycle.offeredPosition(instance) < 0) {
            return CompletableFuture.completedFuture(
                    QueryVote.Failed.refused(RefusalReason.BUSY, "the queried instance is not healthy: " + instance));
        }
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        Ballot ballot = new Ballot(pinned.index(), isHeld);
        Asked asked = new Asked(
                instance,
                pinned.index(),
                pinned.query(),
                cycle.pending().begin(reply, isHeld && isProtocolRead(pinned.query())),
                reply,
                ballot);
        Pooled pooled = new Pooled(this, asked, pinned.caller(), ticket);
        runOnInstance(
                asked,
                (same, replica) -> {
                    byte[] answer = ballot.tryPin(instance, replica)
                            ? answerUnlessLong(replica, pinned.caller(), pinned.query())
                            : NO_ANSWER;
                    if (answer == null) {
                        pooled.pin(replica);
                    }
                    return answer;
                },
                pooled::submit);
        return reply.handle(
                (answer, failure) -> failure == null ? ballot.toVote(answer) : new QueryVote.Failed(null, failure));
    }

    private static byte @Nullable [] answerUnlessLong(Replica replica, String caller, byte[] query) {
        if (query.length == 0 && caller.equals(DIGEST_CALLER)) {
            return ByteBuffer.allocate(Long.BYTES)
                    .putLong(replica.states.take(false))
                    .array();
        }
        byte[] answer = replica.tryQuery(caller, query);
        if (answer == null
                && MachineInternals.of(replica.machine())
                        .internalCapability(FrozenQueries.class)
                        .isEmpty()) {
            throw new IllegalStateException("the state machine returned null from query()");
        }
        return answer;
    }

    /** Like {@link #ask}, but {@code reader} answers, always on the instance's thread. */
    void read(byte[] query, BiFunction<Instance, Replica, byte[]> reader, CompletableFuture<byte[]> reply) {
        Asked asked = begin(query, reply);
        if (asked != null) {
            runOnInstance(asked, reader.andThen(Objects::requireNonNull), () -> {});
        }
    }

    /** Chooses the most advanced trusted instance. If there is none, it refuses the query and returns null. */
    private @Nullable Asked begin(byte[] query, CompletableFuture<byte[]> reply) {
        // If every instance bans the query, one is asked anyway, and gives the reason.
        Instance allowed = furthest(each -> bans.refusal(each, query) == null);
        Instance chosen = allowed == null ? furthest(each -> true) : allowed;
        if (chosen == null) {
            reply.completeExceptionally(new RefusedException(RefusalReason.BUSY, "this node has no healthy instance"));
            return null;
        }
        return new Asked(
                chosen, cycle.readIndex(), query, cycle.pending().begin(reply, isProtocolRead(query)), reply, null);
    }

    /**
     * Another group acts on these answers, and cannot roll back, so they wait for the commit. If the bytes are another
     * state machine's query, its answer is merely later.
     */
    static boolean isProtocolRead(byte[] query) {
        ByteBuffer call = ByteBuffer.wrap(query);
        String method = Envelopes.isReserved(call) ? Envelopes.name(call) : "";
        return "$Outbox".equals(method) || "$Describe".equals(method);
    }

    /** Runs {@code onLong} if the reader returns no answer. */
    private void runOnInstance(Asked asked, BiFunction<Instance, Replica, byte @Nullable []> reader, Runnable onLong) {
        Instance instance = asked.instance;
        instance.execute(asked.readIndex, replica -> {
                    requireAnswerable(asked, replica);
                    long digest = QueryBans.digestOf(instance, asked.query);
                    instance.onQuery(new RunningQuery(digest, () -> {
                        asked.onAborted();
                        bans.onAbandoned(instance, asked.query, () -> false);
                    }));
                    byte[] answer = reader.apply(instance, replica);
                    if (answer == null) {
                        onLong.run();
                    } else {
                        bans.onAnswered(digest);
                        onAnswer(asked, Reflected.of(replica), answer);
                    }
                    return true;
                })
                .whenComplete((done, failure) -> {
                    if (failure instanceof AbandonedQueryException abandoned) {
                        bans.onAbandoned(instance, asked.query, abandoned::isRunning);
                    } else if (failure instanceof MachineLostException) {
                        bans.onLost(instance, asked.query);
                    }
                    if (failure != null) {
                        onFailed(asked, failure);
                    }
                });
    }

    private void onAnswer(Asked asked, Reflected state, byte[] answer) {
        if (asked.ballot != null && (!asked.ballot.isHeld || asked.ballot.state() == null)) {
            cycle.runInline(() -> cycle.pending().onAnswer(asked.begun, 0, 0, () -> true, answer));
            return;
        }
        // The instance would have been quarantined if one of the outcomes that it has offered contradicted a result.
        BooleanSupplier isCompared = () -> cycle.offeredPosition(asked.instance) >= state.position;
        cycle.runInline(() -> cycle.pending().onAnswer(asked.begun, state.index, state.sequence, isCompared, answer));
    }

    private void onFailed(Asked asked, Throwable failure) {
        Throwable reported = explain(asked, failure);
        Reflected pinned = asked.ballot == null ? null : asked.ballot.state();
        if (asked.ballot != null && pinned != null) { // the vote still tells when the others' answer is releasable
            asked.ballot.onFailed(reported);
            onAnswer(asked, pinned, NO_ANSWER);
            return;
        }
        cycle.runInline(() -> cycle.pending().onFailed(asked.begun, reported));
    }

    private Throwable explain(Asked asked, Throwable failure) {
        if (failure instanceof AbandonedQueryException) {
            // BUSY makes the client retry, which helps only if a variant without the ban is left.
            boolean hasOtherVariant =
                    instances.stream().anyMatch(each -> each.isTrusted() && bans.refusal(each, asked.query) == null);
            return new RefusedException(
                    hasOtherVariant ? RefusalReason.BUSY : RefusalReason.FAILED, failure.getMessage());
        }
        if (failure instanceof MachineLostException) { // a retry goes to another instance
            return new RefusedException(RefusalReason.BUSY, "the queried instance was lost: " + asked.instance);
        }
        if (StorageFaults.isOne(failure)) {
            return new RefusedException(RefusalReason.BUSY, "the queried instance's storage failed: " + asked.instance);
        }
        return failure instanceof QueryPool.BusyException
                ? new RefusedException(RefusalReason.BUSY, failure.getMessage())
                : failure;
    }

    @Nullable
    Instance furthest(Predicate<Instance> isEligible) {
        Instance furthest = null;
        for (Instance instance : instances) {
            long position = isEligible.test(instance) ? cycle.offeredPosition(instance) : -1;
            long best = furthest == null ? -1 : cycle.offeredPosition(furthest);
            if (position > best || furthest != null && position == best && instance.isFreerThan(furthest)) {
                furthest = instance;
            }
        }
        return furthest;
    }

    private void requireAnswerable(Asked asked, Replica replica) throws Exception {
        Instance instance = asked.instance;
        String ban = bans.refusal(instance, asked.query); // only now: it may have queued behind its twin
        if (ban != null && asked.ballot == null) {
            throw new RefusedException(RefusalReason.FAILED, ban);
        }
        long index = replica.lastIndex();
        if (!instance.isTrusted() || feed.executedOfLog(instance.ordinal(), () -> index) < index) {
            throw new RefusedException(
                    RefusalReason.BUSY, "the queried instance is quarantined or rolling back: " + instance);
        }
        // A pinned refusal still tells when the other variants' answer is releasable. A missed pin runs no query.
        if (ban != null && asked.ballot != null && asked.ballot.tryPin(instance, replica)) {
            throw new RefusedException(RefusalReason.FAILED, ban);
        }
    }

    /**
     * A long query. It stays in {@link PendingQueries} throughout, so whatever casts doubt on the state of its view also
     * fails its reply.
     */
    private static final class Pooled implements LongQuery {

        private final Queries queries;
        private final Asked asked;
        private final String caller;
        private final QueryTicket ticket;
        /** A pinned query's view, until the pool takes it. */
        private final AtomicReference<FrozenQueries.@Nullable View> pinned = new AtomicReference<>();

        // All set with the view, whose future publishes them. The instance may run another version by the end.
        private Reflected state;
        private QueryBans.Ban ban;
        private long rebuilds;

        Pooled(Queries queries, Asked asked, String caller, QueryTicket ticket) {
            this.queries = queries;
            this.asked = asked;
            this.caller = caller;
            this.ticket = ticket;
        }

        /** Freezes the state now, since the instance will have moved on when the query's turn comes. */
        void pin(Replica replica) {
            pinned.set(viewOf(replica));
        }

        void submit() {
            ticket.onLong();
            queries.pool.submit(this).whenComplete((answer, failure) -> {
                FrozenQueries.View untaken = pinned.getAndSet(null);
                if (untaken != null) {
                    untaken.release();
                }
                if (failure == null) {
                    queries.onAnswer(asked, state, answer);
                } else {
                    asked.instance.onViewFailed(rebuilds, failure);
                    queries.onFailed(asked, failure);
                }
            });
        }

        @Override
        public Instance instance() {
            return asked.instance;
        }

        @Override
        public boolean isWanted() {
            return !asked.reply.isDone() && !ticket.isCallerGone();
        }

        @Override
        public CompletableFuture<FrozenQueries.View> freeze() {
            FrozenQueries.View view = pinned.getAndSet(null);
            if (view != null) {
                return CompletableFuture.completedFuture(view);
            }
            return asked.instance.execute(asked.readIndex, replica -> {
                queries.requireAnswerable(asked, replica);
                return viewOf(replica);
            });
        }

        private FrozenQueries.View viewOf(Replica replica) {
            state = Reflected.of(replica);
            rebuilds = asked.instance.rebuilds();
            ban = QueryBans.of(asked.instance, asked.query);
            return MachineInternals.of(replica.machine())
                    .internalCapability(FrozenQueries.class)
                    .orElseThrow(() -> new RefusedException(
                            RefusalReason.BUSY, "another version was activated while the query waited; retry it"))
                    .freeze();
        }

        @Override
        public byte[] run(FrozenQueries.View view) {
            return view.query(caller, ByteBuffer.wrap(asked.query).asReadOnlyBuffer());
        }

        @Override
        public long digest() {
            return ban.query();
        }

        @Override
        public void ban(BooleanSupplier isRunning) {
            asked.onAborted();
            queries.bans.onAbandoned(ban, isRunning);
        }
    }
}
