package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.fault.call.FallbackPoll;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.FallbackRuling;
import io.dsfm.ratis.core.race.FallbackVerdict;
import io.dsfm.ratis.core.release.ReleaseGate;
import io.dsfm.ratis.node.instance.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs this node's {@link FallbackPoll}, and answers the questions of other nodes. A reply is held briefly until the
 * first of its verdicts is final, so that askers need not poll.
 *
 * <p>Threading: the release duty cycle. Any thread may call {@link #connect} and {@link #answer}.
 */
public final class FallbackAgent {

    private static final long HOLD_NANOS = 100_000_000L;

    private record Held(
            List<FallbackPoll.Question> questions,
            boolean isDecisionNeeded,
            long sinceNanos,
            CompletableFuture<List<FallbackVerdict>> reply) {}

    private final FallbackPoll poll = new FallbackPoll();
    private final List<Held> held = new ArrayList<>();
    private final Arbiter arbiter;
    private final Executor releaseCycle;
    private volatile FallbackPeers peers = FallbackPeers.NONE;
    private long nowNanos;
    /** The group in this turn, once it was needed. */
    private FallbackPoll.@Nullable Group group;

    FallbackAgent(Arbiter arbiter, Executor releaseCycle) {
        this.arbiter = arbiter;
        this.releaseCycle = releaseCycle;
    }

    /** Sets the nodes to ask. Call it before any instance runs. */
    public void connect(FallbackPeers others) {
        peers = others;
    }

    /** Answers another node's questions, of which there must be at least one. */
    public CompletableFuture<List<FallbackVerdict>> answer(
            List<FallbackPoll.Question> questions, boolean isDecisionNeeded) {
        CompletableFuture<List<FallbackVerdict>> reply = new CompletableFuture<>();
        releaseCycle.execute(() -> held.add(new Held(questions, isDecisionNeeded, nowNanos, reply)));
        return reply;
    }

    /** Begins a turn. */
    void onTurn(long turnNanos, ReleaseGate gate) {
        poll.onReleased(gate.check().lastCommitted().sequence(), gate.waivedTerm());
        group = null;
        nowNanos = turnNanos;
    }

    void onFallback(Outcome fallback) {
        poll.open(fallback, nowNanos);
    }

    FallbackRuling rule(Outcome fallback, boolean isUnanimous) {
        boolean isBacklogFull = arbiter.highestPosition() - arbiter.decidedPosition() > Instance.OUTCOMES_WAITING_MAX;
        return poll.rule(fallback, isUnanimous, isBacklogFull, group(), nowNanos);
    }

    private FallbackPoll.Group group() {
        if (group == null) {
            group = peers.group();
        }
        return group;
    }

    /** Ends a turn by sending the requests and replies that are due. */
    void flush() {
        if (!poll.isIdle()) {
            poll.retain(arbiter.decidedPosition(), arbiter.highestPosition());
            poll.requests(group(), nowNanos).forEach(this::send);
        }
        if (!held.isEmpty()) {
            held.removeIf(this::tryReply);
        }
    }

    private void send(FallbackPoll.Request request) {
        CompletableFuture<?> unused = peers.ask(request)
                .whenComplete((verdicts, failure) -> releaseCycle.execute(() -> {
                    if (failure == null) {
                        poll.onReply(request, verdicts, nowNanos);
                    } else {
                        poll.onFailure(request, nowNanos);
                    }
                }));
    }

    private boolean tryReply(Held request) {
        if (!verdict(request.questions.get(0)).isFinal(request.isDecisionNeeded)
                && nowNanos - request.sinceNanos < HOLD_NANOS) {
            return false;
        }
        request.reply.complete(request.questions.stream().map(this::verdict).toList());
        return true;
    }

    private FallbackVerdict verdict(FallbackPoll.Question question) {
        return arbiter.verdict(question.term(), question.position());
    }
}
