package io.dsfm.ratis.client;

import static java.util.Objects.requireNonNull;

import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.proto.InputTiming;
import io.dsfm.ratis.proto.KeepAlive;
import io.dsfm.ratis.proto.MissingRight;
import io.dsfm.ratis.proto.OpenSession;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SessionOpened;
import io.dsfm.ratis.proto.Settlement;
import io.dsfm.ratis.proto.Welcome;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client's session and its submitted requests. Decides what to send and how each future completes.
 *
 * <p>Threading: single-threaded; uses neither clock nor network.
 *
 * <p>Invariants: a request is numbered when it is first sent. The number stays in the window until the group reports
 * its outcome, even if the caller's future has already failed. A failed request is resent without its input, which asks
 * the group to skip the number.
 */
final class ClientSession {

    private static final String NO_KEYS =
            "the leader runs an earlier version of dsfm that does not support idempotency keys: upgrade it first";

    private static final String TOO_LATE = "the group is overloaded, and cannot answer before the deadline";

    /** What the client must do after a refusal. */
    enum Verdict {
        /** Keep sending. */
        CONTINUE,
        /** Back off, then keep sending. */
        WAIT,
        /** Search for the leader. */
        FIND_LEADER
    }

    private final long clientId;
    private final long correlationId;
    private final int window;
    private final SubmitQueue queue;
    private final SubmitFrame batch;
    private final CongestionWindow congestion = new CongestionWindow();
    /** Requests that are not numbered yet, in submission order. */
    private final ArrayDeque<Request> waiting = new ArrayDeque<>();

    private @Nullable SessionOpened opened;
    private @Nullable RequestWindow numbered;
    /** A lower bound on the deadlines of all requests. */
    private long earliestDeadlineNanos = ClientClock.NEVER;
    /** Null unless the session is lost. */
    private @Nullable SessionLoss loss;
    /** What the latest leader accepts. An older one would execute an input and ignore its key or voucher. */
    private Welcome leader =
            Welcome.newBuilder().setMaxInputBytes(Integer.MAX_VALUE).build();

    ClientSession(long clientId, long correlationId, int window, SubmitQueue queue) {
        this.clientId = clientId;
        this.correlationId = correlationId;
        this.window = window;
        this.queue = queue;
        batch = new SubmitFrame(clientId);
    }

    /** The message that opens the session; safe to resend. */
    OpenSession opening() {
        return OpenSession.newBuilder()
                .setCorrelationId(correlationId)
                .setClientId(clientId)
                .build();
    }

    static KeepAlive.Builder keepAlive(SessionOpened session) {
        return KeepAlive.newBuilder().setClientId(session.getClientId()).setSessionId(session.getSessionId());
    }

    /** The group's confirmation of the session; null until it arrives. */
    @Nullable
    SessionOpened opened() {
        return opened;
    }

    /** Why the session is lost; null unless it is. */
    @Nullable
    SessionLoss loss() {
        return loss;
    }

    void onLeader(Welcome welcome) {
        leader = welcome;
    }

    /** Whether a session should be opened. {@code isAwaited} means that a {@code ready()} call is waiting for it. */
    boolean isToBeOpened(boolean isAwaited) {
        // A query-only client does not open a session eagerly, because the node would report a denied request.
        return loss == null && opened == null && (!leader.getMayNotSubmit() || isAwaited || !waiting.isEmpty());
    }

    /** Whether a request or the OpenSession message still needs a response. */
    boolean hasWork() {
        return loss == null && (numbered == null ? isToBeOpened(false) : !numbered.isEmpty() || !waiting.isEmpty());
    }

    long earliestDeadlineNanos() {
        return earliestDeadlineNanos;
    }

    /**
     * Handles the group's confirmation of a session. A resent OpenSession gets the same session again, unless that session
     * has ended in between. The group then opens another, whose request numbers a different process may have used.
     *
     * @return whether this client has a new session
     */
    boolean onOpened(SessionOpened session) {
        if (session.getCorrelationId() != correlationId || session.getClientId() != clientId) {
            return false;
        }
        if (opened != null) {
            if (session.getSessionId() > opened.getSessionId() && loss == null) {
                lose("session expired or was taken over by another process: clientId=" + clientId);
            }
            return false;
        }
        int granted = Math.max(1, Math.min(window, session.getWindow()));
        queue.reduce(window - granted);
        numbered = new RequestWindow(session.getLastRequestNumber(), granted);
        opened = session;
        return true;
    }

    void add(Request request) {
        if (loss != null) {
            fail(request, loss.exception(request));
        } else if (isTooLong(request)) {
            fail(request, new RefusedException(RefusedException.Reason.TOO_LARGE, tooLong(request) + ", executed=no"));
        } else {
            waiting.add(request);
            earliestDeadlineNanos = Math.min(earliestDeadlineNanos, request.deadlineNanos);
        }
    }

    /** The leader closes a connection that sends an oversized frame, so resending one would stall all other requests. */
    private boolean isTooLong(Request request) {
        return request.input != null && request.input.length > leader.getMaxInputBytes();
    }

    private String tooLong(Request request) {
        return "input too long: sizeBytes=" + requireNonNull(request.input).length + ", accepted: up to "
                + leader.getMaxInputBytes();
    }

    /**
     * Returns the next batch and marks its requests as sent; null if there is nothing to send. The batch must be encoded
     * before the next call to this session.
     */
    @Nullable
    SubmitFrame nextBatch(long nowNanos) {
        RequestWindow numbers = numbered;
        if (numbers == null || opened == null || nowNanos < congestion.pausedUntilNanos()) {
            return null;
        }
        batch.reset(opened.getSessionId(), numbers.acknowledgedThrough());
        while (true) {
            Request request = numbers.toSend();
            boolean isNew = request == null || (!request.hasFailed() && !request.mayBeExecuted());
            if (isNew && !congestion.admits(numbers.beforeCursor())) {
                break;
            }
            if (request == null) {
                if (waiting.isEmpty() || !numbers.hasRoom()) {
                    break;
                }
                Request next = waiting.remove();
                if (!giveUpIfLate(next, nowNanos)) {
                    numbers.add(next);
                }
                continue;
            }
            if (isNew) {
                giveUpIfLate(request, nowNanos);
            }
            if (isTooLong(request)) { // it was added before this leader was known
                fail(request, request.failure(RefusedException.Reason.TOO_LARGE, tooLong(request)));
            } else if (!leader.getSupportsKeys() && !request.key.isEmpty() && !request.hasFailed()) {
                fail(request, request.failure(RefusedException.Reason.KEYS_UNSUPPORTED, NO_KEYS));
            } else if (!Refusals.understands(leader, request.voucher) && !request.hasFailed()) {
                String why = Refusals.tooOldFor(request.voucher);
                fail(request, request.failure(RefusedException.Reason.KEYS_UNSUPPORTED, why));
            }
            if (!batch.tryAdd(request)) {
                break;
            }
            request.isSkipSent = request.hasFailed();
            request.sentNanos = nowNanos;
            numbers.onSent(request);
        }
        return batch.isEmpty() ? null : batch;
    }

    /** Otherwise an overloaded group would spend its capacity on the oldest requests, whose results come too late. */
    private boolean giveUpIfLate(Request request, long nowNanos) {
        boolean isLate = congestion.isTooLate(request.deadlineNanos, waiting.size(), nowNanos);
        if (isLate) {
            fail(request, FailureCode.NOT_SERVED.mark(request.failure(RefusedException.Reason.DEADLINE, TOO_LATE)));
        }
        return isLate;
    }

    /** Whether the leader has lately refused requests because of overload. */
    boolean isOverloaded(long nowNanos) {
        return congestion.isOverloaded(nowNanos);
    }

    /** Until when an overload holds requests back. */
    long pausedUntilNanos() {
        return congestion.pausedUntilNanos();
    }

    void onTiming(InputTiming timing) {
        Request request = numbered == null ? null : numbered.get(timing.getRequestNumber());
        if (request != null && request.timings != null && timing.getClientId() == clientId) {
            request.timings.accept(timing);
        }
    }

    void onOutcomes(OutcomeReader outcomes, long nowNanos) {
        while (outcomes.next()) {
            onOutcome(outcomes, nowNanos);
        }
    }

    private void onOutcome(OutcomeReader outcome, long nowNanos) {
        RequestWindow numbers = numbered;
        if (numbers == null || !isOfThisSession(outcome) || loss != null) {
            return;
        }
        switch (outcome.kind()) {
            case OUT_OF_ORDER -> onOutOfOrder(numbers, outcome);
            case SESSION_EXPIRED -> lose("session expired");
            case SESSION_SUPERSEDED -> lose("session was taken over by another process: clientId=" + clientId);
            default -> {
                Request request = numbers.get(outcome.requestNumber());
                if (request != null) {
                    measure(request, nowNanos);
                }
                onResult(numbers, outcome);
            }
        }
    }

    private void measure(Request answered, long nowNanos) {
        congestion.onOutcome(nowNanos - answered.sentNanos);
        if (!answered.isSkipSent && answered.deadlineNanos - nowNanos < 0) {
            congestion.onLateResult(nowNanos - answered.sentNanos);
        }
    }

    private void onOutOfOrder(RequestWindow numbers, OutcomeReader outcome) {
        if (outcome.settlement() != Settlement.SETTLEMENT_UNSPECIFIED) {
            return; // older nodes settle it, but the request has been resent since
        }
        long expected = outcome.expectedRequestNumber();
        if (!numbers.onOutOfOrder(outcome.requestNumber(), expected, !outcome.isProvisional())) {
            lose("the group has lost released results, from requestNumber=" + expected
                    + " on; this can happen when a majority crashes at a release level below 'committed'");
        }
    }

    private void onResult(RequestWindow numbers, OutcomeReader outcome) {
        long number = outcome.requestNumber();
        if (outcome.settlement() != Settlement.SETTLEMENT_UNSPECIFIED) {
            onSettlement(numbers, number, outcome.settlement());
            return;
        }
        if (outcome.isProvisional()) {
            Request request = numbers.get(number);
            if (request != null && !request.hasFailed()) {
                boolean isResult = outcome.kind() == OutcomeKind.EXECUTED;
                request.provisional = null;
                request.provisionalFailure = isResult ? null : outcome.kind();
                if (isResult) {
                    request.onProvisional(outcome.result());
                }
            }
            return;
        }
        Request request = numbers.settle(number);
        if (request == null || request.hasFailed()) {
            return;
        }
        if (outcome.kind() == OutcomeKind.EXECUTED) {
            succeed(request, outcome.result());
        } else {
            fail(request, exception(request, outcome.kind()));
        }
    }

    /** Handles the confirmation, revocation or abandonment of a provisional result. */
    private void onSettlement(RequestWindow numbers, long number, Settlement settlement) {
        Request request = numbers.get(number);
        if (request == null) {
            return;
        }
        Result provisional = request.provisional;
        OutcomeKind failure = request.provisionalFailure;
        request.forgetProvisional();
        if (settlement == Settlement.CONFIRMED && request.hasFailed()) {
            numbers.settle(number); // the caller has stopped waiting and the result was dropped; do not resend forever
        } else if (settlement == Settlement.CONFIRMED && provisional != null) {
            numbers.settle(number);
            succeed(request, provisional);
        } else if (settlement == Settlement.CONFIRMED && failure != null) {
            numbers.settle(number);
            fail(request, exception(request, failure));
        } else {
            // Even a revoked input may be executed: a node that still has its entry can become the leader.
            numbers.onUnknown(number);
        }
    }

    /**
     * Whether the outcome belongs to this session. Older nodes also send the outcomes of other processes with the same
     * client id, which use the same request numbers. Session id 0 means unspecified and is accepted.
     */
    private boolean isOfThisSession(OutcomeReader outcome) {
        long sessionId = outcome.sessionId();
        return opened != null
                && outcome.clientId() == clientId
                && (sessionId == 0 || sessionId == opened.getSessionId());
    }

    /** Returns the exception for a final outcome that has no result. */
    private static GroupClientException exception(Request request, OutcomeKind kind) {
        if (kind == OutcomeKind.SKIPPED && request.heapRefusal != null) {
            return new RefusedException(
                    RefusedException.Reason.HEAP_FULL,
                    request.heapRefusal + ", requestNumber=" + request.requestNumber + ", executed=no");
        }
        if (kind != OutcomeKind.ANSWER_FORGOTTEN) {
            return Refusals.exception(kind, request.requestNumber);
        }
        // The discarded outcome of a request with a key, or of a withdrawn one, may have been a refusal.
        boolean isExecuted = request.key.isEmpty() && request.heapRefusal == null;
        return new IndeterminateException("result is no longer kept: requestNumber=" + request.requestNumber
                + ", executed=" + (isExecuted ? "yes" : "unknown"));
    }

    /** Handles a request that was sent but did not enter the log. */
    Verdict onRefused(Refusal refusal, long nowNanos) {
        RequestWindow numbers = numbered;
        long number = refusal.getRequestNumber();
        if (numbers == null || refusal.getClientId() != clientId || !numbers.onRefused(number)) {
            return Verdict.CONTINUE;
        }
        if (refusal.getLagNanos() > 0) {
            congestion.onOverload(numbers.beforeCursor(), refusal.getLagNanos(), nowNanos);
            return Verdict.CONTINUE;
        }
        if (refusal.getHeapFull()) {
            onHeapFull(requireNonNull(numbers.get(number)), refusal);
        }
        return switch (refusal.getReason()) {
            case NOT_LEADER -> Verdict.FIND_LEADER;
            case PREDECESSOR_REFUSED -> Verdict.CONTINUE;
            case TOO_LARGE, INVALID, KEYS_UNSUPPORTED -> {
                onRefusedPermanently(requireNonNull(numbers.get(number)), refusal);
                yield Verdict.CONTINUE;
            }
            default -> Verdict.WAIT;
        };
    }

    /**
     * Fails the request, or withdraws it if an earlier transmission may be in the log. Skipping its number then brings
     * either that transmission's result, or the certainty that it is never executed.
     */
    private void onHeapFull(Request request, Refusal refusal) {
        if (request.mayBeExecuted()) {
            request.heapRefusal = refusal.getDetail();
        } else if (!request.hasFailed()) {
            fail(request, request.failure(RefusedException.Reason.HEAP_FULL, refusal.getDetail()));
        }
    }

    private void onRefusedPermanently(Request request, Refusal refusal) {
        String what = "request refused: reason=" + refusal.getReason() + ", detail=" + refusal.getDetail();
        if (refusal.getMissingRight() != MissingRight.MISSING_RIGHT_UNSPECIFIED && !refusal.getMethodDenied()) {
            lose(SessionLoss.of(what, Refusals.right(refusal.getMissingRight()))); // every other request would fail too
        } else if (refusal.getMethodDenied() && !request.hasFailed() && !request.mayBeExecuted()) {
            fail(
                    request,
                    new NotPermittedException(request.describe(what), Refusals.deniedRight(refusal, Right.SUBMIT)));
        } else if (!request.hasFailed()) {
            fail(request, request.failure(Refusals.reason(refusal), what));
        } else if (request.isSkipSent && refusal.getReason() == RefusalReason.INVALID) {
            // Any other refusal is a late response to the input, whose deadline passed while it was in flight.
            lose("number cannot be skipped: requestNumber=" + request.requestNumber + ", " + what);
        }
    }

    /** Marks all unanswered requests for resending, because no responses to them will arrive. */
    void restart() {
        if (numbered != null) {
            numbered.restart();
        }
    }

    void expire(long nowNanos, ConnectionState state) {
        if (earliestDeadlineNanos - nowNanos > 0) {
            return;
        }
        earliestDeadlineNanos = ClientClock.NEVER;
        if (numbered != null) {
            numbered.forEach(request -> {
                if (!request.hasFailed()) {
                    expire(request, nowNanos, state);
                }
            });
        }
        waiting.removeIf(request -> expire(request, nowNanos, state));
    }

    private boolean expire(Request request, long nowNanos, ConnectionState state) {
        if (request.deadlineNanos - nowNanos > 0) {
            earliestDeadlineNanos = Math.min(earliestDeadlineNanos, request.deadlineNanos);
            return false;
        }
        fail(
                request,
                state.code()
                        .mark(request.failure(RefusedException.Reason.DEADLINE, "deadline passed: " + state.text())));
        return true;
    }

    /** Marks the session as lost and fails all requests. */
    void lose(String what) {
        lose(SessionLoss.of(what, null));
    }

    /** Fails all requests because this client can never use the group. */
    void onUnusable(RefusedException.Reason reason, String why) {
        lose(new SessionLoss(why, message -> new RefusedException(reason, message)));
    }

    /** Fails the waiting requests because no node has accepted the token yet. Later ones may succeed. */
    void onTokenRefused(String why) {
        List<Request> refused = List.copyOf(waiting); // a callback may submit another request
        waiting.clear();
        refused.forEach(request -> fail(request, request.failure(RefusedException.Reason.NOT_PERMITTED, why)));
    }

    /** Fails all requests because the session was refused permanently. */
    void onNeverOpened(Refusal refusal) {
        lose(SessionLoss.of(
                "session refused: reason=" + refusal.getReason() + ", detail=" + refusal.getDetail(),
                Refusals.right(refusal.getMissingRight())));
    }

    private void lose(SessionLoss why) {
        loss = why;
        endAll(why::exception);
        queue.end(() -> why.exception(why.what() + ", executed=no"));
    }

    /** Fails all requests because the client was closed. */
    void close() {
        endAll(request -> request.failure(RefusedException.Reason.CLOSED, "client was closed"));
        queue.end(RefusedException::closed);
    }

    private void endAll(Function<Request, GroupClientException> failure) {
        if (numbered != null) {
            numbered.forEach(request -> end(request, failure));
        }
        waiting.forEach(request -> end(request, failure));
        waiting.clear();
    }

    private void end(Request request, Function<Request, GroupClientException> failure) {
        if (!request.hasFailed()) {
            fail(request, failure.apply(request));
        }
    }

    private void succeed(Request request, Result result) {
        queue.release();
        request.onSettled(result);
    }

    private void fail(Request request, GroupClientException failure) {
        queue.release();
        request.fail(failure);
    }
}
