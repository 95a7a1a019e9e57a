package io.dsfm.ratis.node.request;

import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.fault.call.CallAnswer;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.release.CallStandings;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SkippedInput;
import io.dsfm.ratis.support.thread.Daemons;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code dsfm skip}. Any node accepts the request, and proposes the skip to the leader until the call is decided.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread.
 */
public final class SkipRequests {

    /** Enough for several elections. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final String RELEASED = "its log records that a result with this sequence was released";

    private record Pending(Skip skip, long sinceNanos, CompletableFuture<String> reply) {}

    private final EntryFeed feed;
    private final CallStandings standings;
    private final Consumer<Skip> proposals;
    private final Supplier<@Nullable String> whyNoDecisions;
    private final Queue<Pending> pending = new ConcurrentLinkedQueue<>();

    public SkipRequests(CallStandings standings, Consumer<Skip> proposals, Supplier<@Nullable String> whyNoDecisions) {
        this.feed = standings.execution().feed();
        this.standings = standings;
        this.proposals = proposals;
        this.whyNoDecisions = whyNoDecisions;
    }

    /** Carries out one step, and returns why the input must not be skipped, or an empty string. */
    public CompletableFuture<String> onRequest(SkipRequest request) {
        SkippedInput input = request.getInput();
        if (input.getTerm() <= 0 || input.getIndex() <= 0 || input.getPosition() <= 0 || input.getSequence() <= 0) {
            return refuse(RefusalReason.INVALID, "a skip needs a term, index, position and sequence from 1");
        }
        Skip skip = new Skip(
                input.getTerm(), input.getIndex(), input.getPosition(), input.getSequence(), SkipKind.SKIP_WITH_KEY);
        if (feed.skips().covers(skip)) {
            return CompletableFuture.completedFuture("");
        }
        String unsupported = whyNoDecisions.get();
        if (unsupported != null) {
            return refuse(RefusalReason.FAILED, unsupported);
        }
        if (!feed.isOpen()) {
            return refuse(RefusalReason.BUSY, "this node is restoring its state");
        }
        return switch (request.getStep()) {
            case CHECK_INPUT, HOLD_INPUT ->
                standings
                        .answer(skip)
                        .thenApplyAsync(
                                answer -> feed.skips().covers(skip) ? "" : objection(skip, answer), Daemons.POOL);
            case CANCEL_HOLD -> CompletableFuture.completedFuture("");
            case SKIP_INPUT, SKIP_INPUT_WITH_KEY -> begin(skip);
            default ->
                refuse(RefusalReason.INVALID, "unknown step: step=" + request.getStepValue() + ", accepted: 1 to 5");
        };
    }

    private static CompletableFuture<String> refuse(RefusalReason reason, String why) {
        return CompletableFuture.failedFuture(new RefusedException(reason, why));
    }

    private String objection(Skip skip, CallAnswer answer) {
        // Under the majority policy, one node's outcome is not a result.
        if (answer.standing() == CallAnswer.Standing.FINISHED
                && !standings.execution().release().checkpoints().awaitsMajority()) {
            return "it has executed the input";
        }
        if (hasCheckpoint(skip)) {
            return RELEASED;
        }
        if (answer.trace() == CallAnswer.Trace.RESULT) {
            return "it knows that a result with this sequence was released";
        }
        if (feed.mayDisplaceDecision(skip)) {
            return "a later call is already failed or skipped, and this skip could move that decision to another call";
        }
        if (answer.standing() == CallAnswer.Standing.RUNNING && feed.termAt(skip.index()) == skip.term()) {
            throw new RefusedException(
                    RefusalReason.BUSY,
                    "an instance may still finish the input; repeat the command when 'dsfm status' shows it as stuck");
        }
        return "";
    }

    private boolean hasCheckpoint(Skip skip) {
        return feed.lastCheckpoint(skip.index()).sequence() >= skip.sequence();
    }

    private CompletableFuture<String> begin(Skip skip) {
        Pending request = new Pending(skip, System.nanoTime(), new CompletableFuture<>());
        pending.add(request);
        return request.reply;
    }

    public void tick() {
        pending.forEach(this::advance);
        pending.removeIf(request -> request.reply.isDone());
    }

    /** A failure is an exception, because the command of version 1.0 ignores an objection to its last step. */
    private void advance(Pending request) {
        boolean hasCheckpoint = hasCheckpoint(request.skip); // first, because a checkpoint also follows a skip
        if (feed.skips().covers(request.skip)) {
            request.reply.complete("");
        } else if (hasCheckpoint) {
            request.reply.completeExceptionally(new RefusedException(RefusalReason.FAILED, RELEASED));
        } else if (System.nanoTime() - request.sinceNanos > TIMEOUT_NANOS) {
            request.reply.completeExceptionally(
                    new RefusedException(RefusalReason.BUSY, "no leader has recorded the skip yet; see 'dsfm status'"));
        } else {
            proposals.accept(request.skip);
        }
    }
}
