package io.dsfm.ratis.client;

import com.google.protobuf.UnsafeByteOperations;
import io.dsfm.ratis.client.ClientSession.Verdict;
import io.dsfm.ratis.proto.Answer;
import io.dsfm.ratis.proto.Query;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.Welcome;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks unanswered queries. Queries are read-only, so they can be resent any number of times.
 *
 * <p>Threading: single-threaded; uses neither clock nor network.
 */
final class QueryTracker {

    /** The maximum number of unanswered queries. */
    static final int LIMIT = 16_384;

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private record Retry(long dueNanos, long id) {}

    private final Map<Long, PendingQuery> unanswered = new LinkedHashMap<>();
    private final ArrayDeque<Long> toSend = new ArrayDeque<>();
    /** Each refused query pauses alone, so that a full pool of long queries delays neither inputs nor short queries. */
    private final PriorityQueue<Retry> retries = new PriorityQueue<>(Comparator.comparingLong(Retry::dueNanos));

    private long lastCorrelationId;
    private long earliestDeadlineNanos = ClientClock.NEVER;

    void add(PendingQuery pending) {
        if (unanswered.size() == LIMIT) {
            pending.completeExceptionally(new RefusedException(
                    RefusedException.Reason.OVERLOADED, "too many queries in flight: accepted: up to " + LIMIT));
            return;
        }
        lastCorrelationId++;
        unanswered.put(lastCorrelationId, pending);
        toSend.add(lastCorrelationId);
        earliestDeadlineNanos = Math.min(earliestDeadlineNanos, pending.deadlineNanos);
    }

    boolean isEmpty() {
        return unanswered.isEmpty();
    }

    long earliestDeadlineNanos() {
        return earliestDeadlineNanos;
    }

    /** When {@link #queueRetries} next has work. */
    long nextRetryNanos() {
        return retries.isEmpty() ? ClientClock.NEVER : retries.peek().dueNanos();
    }

    /** Marks the refused queries whose pause is over for resending. */
    void queueRetries(long nowNanos) {
        while (nextRetryNanos() <= nowNanos) {
            toSend.add(retries.remove().id());
        }
    }

    /**
     * Returns the next query and marks it as sent; null if there is nothing to send.
     *
     * @param isHeld whether to skip all but probes, until the next {@link #restart}
     */
    @Nullable
    Query next(Welcome leader, boolean isHeld) {
        while (!toSend.isEmpty()) {
            long id = toSend.remove();
            PendingQuery pending = unanswered.get(id);
            if (pending != null && isHeld && !pending.isProbe) {
                continue;
            }
            if (pending != null && pending.query.length > leader.getMaxInputBytes()) {
                unanswered.remove(id); // an oversized frame would close the connection each time it is resent
                pending.completeExceptionally(new RefusedException(
                        RefusedException.Reason.TOO_LARGE,
                        "query too long: sizeBytes=" + pending.query.length + ", accepted: up to "
                                + leader.getMaxInputBytes()));
            } else if (pending != null && !Refusals.understands(leader, pending.voucher)) {
                unanswered.remove(id);
                pending.completeExceptionally(new RefusedException(
                        RefusedException.Reason.KEYS_UNSUPPORTED, Refusals.tooOldFor(pending.voucher)));
            } else if (pending != null) {
                Query.Builder query = Query.newBuilder();
                if (pending.tables != null) {
                    query.setTables(pending.tables);
                }
                return query.setVoucher(pending.voucher)
                        .setCorrelationId(id)
                        .setQuery(UnsafeByteOperations.unsafeWrap(pending.query))
                        .build();
            }
        }
        return null;
    }

    void onAnswer(Answer answer) {
        PendingQuery pending = unanswered.remove(answer.getCorrelationId());
        if (pending != null) {
            pending.page = answer.hasTables() ? answer.getTables() : null;
            pending.complete(answer.getAnswer().toByteArray());
        }
    }

    Verdict onRefused(Refusal refusal, long nowNanos) {
        long id = refusal.getCorrelationId();
        PendingQuery pending = unanswered.get(id);
        if (pending == null) {
            return Verdict.CONTINUE;
        }
        switch (refusal.getReason()) {
            case TOO_LARGE, INVALID, FAILED -> {
                unanswered.remove(id);
                pending.completeExceptionally(Refusals.exception(
                        refusal, "query refused: reason=" + refusal.getReason() + ", detail=" + refusal.getDetail()));
                return Verdict.CONTINUE;
            }
            case NOT_LEADER -> {
                toSend.add(id);
                return Verdict.FIND_LEADER;
            }
            default -> {
                if (pending.backoff == null) {
                    pending.backoff = new Backoff(LONGEST_PAUSE_NANOS);
                }
                retries.add(new Retry(nowNanos + pending.backoff.nextNanos(), id));
                return Verdict.CONTINUE;
            }
        }
    }

    /** Marks all queries for resending, because no responses to them will arrive. */
    void restart() {
        toSend.clear();
        retries.clear();
        toSend.addAll(unanswered.keySet());
    }

    void expire(long nowNanos, ConnectionState state) {
        if (earliestDeadlineNanos - nowNanos > 0) {
            return;
        }
        earliestDeadlineNanos = ClientClock.NEVER;
        unanswered.values().removeIf(pending -> {
            if (pending.deadlineNanos - nowNanos > 0) {
                earliestDeadlineNanos = Math.min(earliestDeadlineNanos, pending.deadlineNanos);
                return false;
            }
            pending.completeExceptionally(state.expired("query deadline passed"));
            return true;
        });
    }

    void close(RefusedException.Reason reason, String why) {
        var failed = List.copyOf(unanswered.values()); // a callback may ask again
        unanswered.clear();
        toSend.clear();
        retries.clear();
        failed.forEach(pending -> pending.completeExceptionally(new RefusedException(reason, why)));
    }
}
