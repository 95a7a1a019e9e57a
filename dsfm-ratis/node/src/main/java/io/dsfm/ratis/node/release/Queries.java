package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.MachineLostException;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.QueryWatch.AbandonedQueryException;
import io.dsfm.ratis.node.instance.RunningQuery;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.proto.RefusalReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs queries, which are linearizable on the leader. An instance answers once its state includes every committed input
 * and every input whose result was released at any level. The answer is held back until that state is releasable,
 * and includes no undecided fallback.
 *
 * <p>Threading: {@link #ask} runs in the release duty cycle, so no result is released concurrently. Answers arrive on
 * the instances' threads and are passed back to the duty cycle.
 *
 * @param feed reports pending rollbacks
 * @param readIndex the last index that is committed or has a released result
 * @param offeredPosition an instance's last offered outcome; negative if the instance is not trusted
 * @param held holds answers until they are releasable
 * @param releaseCycle runs tasks in the release duty cycle
 */
record Queries(
        List<Instance> instances,
        EntryFeed feed,
        LongSupplier readIndex,
        ToLongFunction<Instance> offeredPosition,
        PendingQueries held,
        QueryBans bans,
        Executor releaseCycle) {

    /** Queries the most advanced trusted instance through {@code reader}, and completes {@code reply} with its answer. */
    void ask(byte[] query, BiFunction<Instance, Replica, byte[]> reader, CompletableFuture<byte[]> reply) {
        // If every instance bans the query, one is asked anyway, and gives the reason.
        Instance allowed = furthest(each -> bans.refusal(each, query) == null);
        Instance asked = allowed == null ? furthest(each -> true) : allowed;
        if (asked == null) {
            reply.completeExceptionally(new RefusedException(RefusalReason.BUSY, "this node has no healthy instance"));
            return;
        }
        PendingQueries.Held begun = held.begin(reply);
        asked.execute(readIndex.getAsLong(), replica -> {
                    String ban = bans.refusal(asked, query); // only now: it may have queued behind its twin
                    if (ban != null) {
                        throw new RefusedException(RefusalReason.FAILED, ban);
                    }
                    requireHealthy(asked, replica);
                    long digest = QueryBans.digestOf(asked, query);
                    asked.onQuery(new RunningQuery(digest, () -> bans.onAbandoned(asked, query, () -> false)));
                    byte[] answer = reader.apply(asked, replica);
                    bans.onAnswered(digest);
                    long index = replica.lastIndex();
                    BooleanSupplier isDecided = asked.outcomes().fallbacks().decided();
                    releaseCycle.execute(() -> held.onAnswer(begun, index, isDecided, answer));
                    return index;
                })
                .whenComplete((index, failure) -> {
                    if (failure instanceof AbandonedQueryException abandoned) {
                        bans.onAbandoned(asked, query, abandoned::isRunning);
                        // BUSY makes the client retry, which helps only if a variant without the ban is left.
                        boolean hasOtherVariant = instances.stream()
                                .anyMatch(each -> each.isTrusted() && bans.refusal(each, query) == null);
                        Throwable refused = new RefusedException(
                                hasOtherVariant ? RefusalReason.BUSY : RefusalReason.FAILED, abandoned.getMessage());
                        releaseCycle.execute(() -> held.onFailed(begun, refused));
                    } else if (failure != null) {
                        if (failure instanceof MachineLostException) {
                            bans.onLost(asked, query);
                        }
                        // A retry goes to another instance.
                        Throwable reported = failure instanceof MachineLostException
                                ? new RefusedException(RefusalReason.BUSY, "the queried instance was lost: " + asked)
                                : failure;
                        releaseCycle.execute(() -> held.onFailed(begun, reported));
                    }
                });
    }

    private @Nullable Instance furthest(Predicate<Instance> isEligible) {
        Instance furthest = null;
        for (Instance instance : instances) {
            long position = isEligible.test(instance) ? offeredPosition.applyAsLong(instance) : -1;
            if (position >= 0 && (furthest == null || position > offeredPosition.applyAsLong(furthest))) {
                furthest = instance;
            }
        }
        return furthest;
    }

    private void requireHealthy(Instance asked, Replica replica) throws Exception {
        long index = replica.lastIndex();
        if (!asked.isTrusted() || feed.executedOfLog(asked.ordinal(), () -> index) < index) {
            throw new RefusedException(
                    RefusalReason.BUSY, "the queried instance is quarantined or rolling back: " + asked);
        }
    }
}
