package io.dsfm.ratis.node.query;

import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.release.ReleaseGate;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Queries in progress: those that await an instance's answer, and those whose answer is held back because it reflects
 * inputs whose results cannot be released yet.
 *
 * <p>Threading: the release thread. Any thread may call {@link #hasUnanswered} and {@link #ended}.
 */
public final class PendingQueries {

    /** One query, from the time its read index is fixed until its answer is sent. */
    static final class Held {

        private final CompletableFuture<byte[]> reply;
        private final PriorityQueue<Held> queue;
        private byte[] answer = {};
        /** The index of the last entry that the answer reflects. */
        private long index;
        /** The last result that the answer reflects. */
        private long sequence;
        /** Breaks ties in arrival order. */
        private long number;
        /** Whether the outcomes that the answer reflects have been compared with the results. */
        private BooleanSupplier isDecided = () -> true;

        private Held(CompletableFuture<byte[]> reply, PriorityQueue<Held> queue) {
            this.reply = reply;
            this.queue = queue;
        }
    }

    private static final Comparator<Held> RELEASE_ORDER =
            Comparator.<Held>comparingLong(held -> held.index).thenComparingLong(held -> held.number);

    private final Set<Held> asked = new LinkedHashSet<>();
    /** Held answers in release order, so that each step inspects only the head of the queue. */
    private final PriorityQueue<Held> answered = new PriorityQueue<>(RELEASE_ORDER);
    /** The same for the answers that wait for the commit, which must not hold up the others. */
    private final PriorityQueue<Held> uncommitted = new PriorityQueue<>(RELEASE_ORDER);

    private final AtomicLong ended = new AtomicLong();
    private volatile boolean hasUnanswered;

    /** Whether any query awaits its instance. */
    public boolean hasUnanswered() {
        return hasUnanswered;
    }

    /** Returns how many queries the instances have answered or failed. */
    public long ended() {
        return ended.get();
    }

    /** Registers a query whose answer or failure completes {@code reply}. */
    Held begin(CompletableFuture<byte[]> reply, boolean needsCommit) {
        Held begun = new Held(reply, needsCommit ? uncommitted : answered);
        asked.add(begun);
        hasUnanswered = true;
        return begun;
    }

    /** An instance answered from its state at {@code index}. Ignored if the query has already failed. */
    void onAnswer(Held query, long index, long sequence, BooleanSupplier isDecided, byte[] answer) {
        if (asked.remove(query)) {
            query.index = index;
            query.sequence = sequence;
            query.isDecided = isDecided;
            query.answer = answer;
            query.number = onEnded();
            query.queue.add(query);
        }
    }

    void onFailed(Held query, Throwable failure) {
        asked.remove(query);
        onEnded();
        query.reply.completeExceptionally(failure);
    }

    private long onEnded() {
        hasUnanswered = !asked.isEmpty();
        return ended.incrementAndGet();
    }

    /** Sends the answers that reflect only releasable entries and results; returns whether there were any. */
    public boolean release(ReleaseGate gate, ReleaseLevel level) {
        boolean isBusy = release(answered, gate.gateFor(level), gate.sequenceFor(level));
        return release(uncommitted, gate.gateFor(ReleaseLevel.COMMITTED), gate.sequenceFor(ReleaseLevel.COMMITTED))
                || isBusy;
    }

    private static boolean release(PriorityQueue<Held> answered, long releasableIndex, long releasableSequence) {
        boolean isBusy = false;
        for (Held next = answered.peek();
                next != null
                        && next.index <= releasableIndex
                        && next.sequence <= releasableSequence
                        && next.isDecided.getAsBoolean();
                next = answered.peek()) {
            answered.remove();
            next.reply.complete(next.answer);
            isBusy = true;
        }
        return isBusy;
    }

    /**
     * Fails all queries after a truncation or loss of leadership: the state that was read may have been rolled back,
     * and a read index may never be reached.
     */
    public void failAll() {
        failAll(Refusal.newBuilder()
                .setReason(RefusalReason.NOT_LEADER)
                .setDetail("the leader has changed; retry the query")
                .build());
    }

    /** Refuses all queries with this reason. */
    public void failAll(Refusal refusal) {
        Consumer<Held> fail = query -> query.reply.completeExceptionally(new RefusedException(refusal));
        asked.forEach(fail);
        asked.clear();
        hasUnanswered = false;
        answered.forEach(fail);
        answered.clear();
        uncommitted.forEach(fail);
        uncommitted.clear();
    }
}
