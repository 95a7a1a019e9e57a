package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.release.AppendRule;
import io.dsfm.ratis.raft.LogWriter;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Puts the leader's checkpoints and decisions into its entries.
 *
 * <p>An entry gets its index only while it is being appended, and cannot be executed before. So it is encoded with the previous
 * checkpoint, which {@link #complete} overwrites if the instances finish the entry at once. Otherwise a later entry has it.
 *
 * <p>Version 1.0 verifies only the checkpoints of earlier entries. While a member may run it, every checkpoint is of that kind,
 * so that a member with other outputs is quarantined before it can lead.
 *
 * <p>Threading: the input path's duty cycle. Any thread may call {@link #isDue}, {@link #hasCovered}, {@link #next} and {@link #request}.
 */
final class CheckpointWriter {

    /** How long an append waits for execution. It blocks an event loop, and saves a round trip and an fsync. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** After a wait in vain, the next entries do not wait. Their number doubles each time, up to this limit. */
    private static final int BACKOFF_MAX = 64;

    /** A decision, and the term, last decision and last checkpoint on which it is based. */
    record Request(
            Input.Decision decision,
            long term,
            long afterIndex,
            long throughSequence,
            CompletableFuture<LogWriter.Appended> appended) {}

    private final ExecutionView execution;
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    private final AppendRule rule;
    /** The entry with a checkpoint that is being appended, or null. */
    private volatile byte @Nullable [] appending;

    /** The last entry with a decision, or null. */
    private volatile byte @Nullable [] deciding;

    private BooleanSupplier mayInline = () -> true;

    /** The checkpoint from before the current append, if the entry must not get a later one. */
    private Input.@Nullable Checkpoint limit;

    private boolean hasCalls;
    private int backoff;
    private int entriesWithoutWait;

    CheckpointWriter(ExecutionView execution) {
        this.execution = execution;
        this.rule = new AppendRule(execution);
    }

    void inlineWhile(BooleanSupplier condition) {
        mayInline = condition;
    }

    void onTerm(long current) {
        rule.onTerm(current);
    }

    /** Whether results wait for a checkpoint that no append in progress will carry. */
    boolean isDue(long currentTerm) {
        if (currentTerm != rule.term()) {
            return execution.dueCheckpoint(currentTerm, 0).sequence() > 0;
        }
        return appending == null && rule.isDue();
    }

    /** Whether this node has written a checkpoint for this sequence in its term. */
    boolean hasCovered(long sequence) {
        return rule.written().sequence() >= sequence;
    }

    Input.Checkpoint next() {
        return rule.next();
    }

    /** Adds the latest agreed state digest to an entry that is being written anyway. */
    void addAgreedState(List<Input> own) {
        Input.StateCheckpoint agreed = execution.pollAgreedState(rule.term(), rule.decisionIndex());
        // The entry's checkpoint must cover it, so that a choice revokes both.
        if (agreed != null && agreed.sequence() <= rule.written().sequence()) {
            own.add(agreed);
        }
    }

    /** Precedes the append of an entry that has a checkpoint. {@code mayHaveResults} says whether waiting can help. */
    void begin(byte[] entry, boolean mayHaveResults) {
        hasCalls = mayHaveResults;
        limit = mayInline.getAsBoolean() ? null : rule.next();
        appending = entry;
    }

    void end() {
        appending = null;
    }

    boolean isAppending(byte[] entry) {
        return entry == appending;
    }

    /** Gives the entry that is being appended its final checkpoint. The instances must have a copy of the entry. */
    void complete(EntryId id, byte[] entry) {
        if (limit != null) {
            rule.completeUpTo(limit, id, entry);
            return;
        }
        onTerm(id.term()); // this node may have been deposed and elected again since it encoded the entry
        if (hasCalls && execution.canAwaitDecided()) {
            awaitDecided(id.index());
        }
        rule.complete(id, entry);
    }

    private void awaitDecided(long index) {
        if (entriesWithoutWait > 0) {
            entriesWithoutWait--;
        } else if (execution.awaitDecided(index, WAIT_NANOS)) {
            backoff = 0;
        } else {
            entriesWithoutWait = backoff;
            backoff = Math.min(BACKOFF_MAX, 2 * backoff + 1);
        }
    }

    CompletableFuture<LogWriter.Appended> request(
            Input.Decision decision, long term, long afterIndex, long throughSequence) {
        Request request = new Request(decision, term, afterIndex, throughSequence, new CompletableFuture<>());
        requests.add(request);
        return request.appended;
    }

    /** Returns the next decision to append, or null. Refuses those that an election, a decision or a checkpoint has overtaken. */
    @Nullable
    Request poll(boolean isLeaderReady) {
        Request next = requests.poll();
        while (next != null && !(isLeaderReady && isCurrent(next))) {
            next.appended.complete(new LogWriter.Appended(LogWriter.Fate.REFUSED, 0));
            next = requests.poll();
        }
        return next;
    }

    private boolean isCurrent(Request request) {
        return request.term == rule.term()
                && rule.written().sequence() <= request.throughSequence
                && rule.admits(request.decision, request.afterIndex);
    }

    /** Precedes the append of an entry with a decision that {@link #poll} has returned. */
    void beginDecision(byte[] entry) {
        deciding = entry;
    }

    void requireTerm(long entryTerm, byte[] entry) {
        if (entry == deciding) {
            rule.requireTerm(entryTerm, entry);
        }
    }

    void onDecisionLogged(long index) {
        rule.onDecisionLogged(index);
    }
}
