package io.dsfm.ratis.client;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.dsfm.ratis.proto.InputTiming;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A submitted input and the future of its final result.
 *
 * <p>Threading: confined to the client's event loop once it is queued.
 */
final class Request extends ClientFuture<Result> {

    /** Marks a request that is not numbered yet. Real numbers are higher. */
    static final long NO_NUMBER = 0;

    private static final Logger LOG = LoggerFactory.getLogger(Request.class);
    private static final RateLimitedWarning IGNORED_CALLER = new RateLimitedWarning();

    /** In {@link ClientClock} time. */
    final long deadlineNanos;

    /** Null once the future is complete. After a failure, the group only has to skip the number. */
    byte @Nullable [] input;

    long requestNumber = NO_NUMBER;

    /** Whether the request was sent on the current connection and is unanswered. */
    boolean inFlight;

    /** Whether an earlier transmission was never answered, so the input may be in the log. */
    boolean mayBeInLog;

    /** Orders the latest transmission of this request among all transmissions of this client. */
    long sendStamp;

    /** When it was last sent. */
    long sentNanos;

    /** The number of transmissions. */
    int sent;

    /**
     * How many more OUT_OF_ORDER outcomes may be late responses to earlier transmissions of this request. Counts only
     * outcomes that expect an already settled number. Valid while {@link #missedFrom} is the lowest unsettled number.
     */
    int staleOutcomes;

    long missedFrom;

    final Release release;

    /** Completes with the first released result, which may be provisional; null unless the caller asked for it. */
    private @Nullable ClientFuture<Result> released;

    /** Links the requests in the {@link SubmitQueue}; null outside it. */
    @Nullable
    Request next;

    /** The released result that may still be revoked; null for none. */
    @Nullable
    Result provisional;

    /** The kind of the provisional outcome, if it is not a result; null for none. */
    @Nullable
    OutcomeKind provisionalFailure;

    /** The group's explanation, if the request is withdrawn because a heap is full; null otherwise. */
    @Nullable
    String heapRefusal;

    /** Whether a transmission has asked the group to skip the number. */
    boolean isSkipSent;

    /** The idempotency key; empty for none. */
    final String key;

    /** Whom the key belongs to; empty for this client's own certificate name. */
    final String caller;

    final String voucher;

    /** Receives the leader's timing; null unless the caller asked for it. Set before the request is queued. */
    @Nullable
    Consumer<InputTiming> timings;

    Request(byte[] input, Release release, long deadlineNanos) {
        this(input, release, SubmitOptions.DEFAULT, deadlineNanos);
    }

    Request(byte[] input, SubmitOptions options, long deadlineNanos) {
        this(input, requireNonNullElse(options.release(), Release.GROUP), options, deadlineNanos);
    }

    private Request(byte[] input, Release release, SubmitOptions options, long deadlineNanos) {
        this.voucher = options.voucher();
        this.input = requireNonNull(input, "input");
        this.release = requireNonNull(release, "release");
        this.key = requireNonNullElse(options.idempotencyKey(), "");
        this.caller = key.isEmpty() ? "" : options.caller();
        this.deadlineNanos = deadlineNanos;
        if (key.isEmpty() && !options.caller().isEmpty() && voucher.isEmpty()) {
            IGNORED_CALLER.log(
                    LOG,
                    Level.WARN,
                    "withCaller",
                    "SubmitOptions.withCaller is ignored without an idempotency key, because it only names the key's"
                            + " owner; to act for a caller, use onBehalfOf: caller=" + options.caller());
        }
    }

    /** Adds a future for the first released result. Call it once, before the request is queued. */
    Submission newSubmission() {
        released = new ClientFuture<>();
        return new Submission(released, this);
    }

    /** Guards both futures. */
    void guardWith(CallbackWatch callbacks) {
        callbacks.guard(this, deadlineNanos);
        if (released != null) {
            callbacks.guard(released, deadlineNanos);
        }
    }

    void onProvisional(Result result) {
        provisional = result;
        onReleased(result);
    }

    void forgetProvisional() {
        provisional = null;
        provisionalFailure = null;
    }

    void onSettled(Result result) {
        input = null;
        onReleased(result);
        complete(result);
    }

    private void onReleased(Result result) {
        if (released != null) {
            released.complete(result);
        }
    }

    /** The input for the next transmission, or null if that has to skip the number. */
    byte @Nullable [] inputToSend() {
        return heapRefusal == null ? input : null;
    }

    /** Whether the caller's future has already failed. */
    boolean hasFailed() {
        return input == null;
    }

    /** Creates the exception for a failure at this point. Its type says whether the input may have been executed. */
    GroupClientException failure(RefusedException.Reason reason, String what) {
        String message = describe(what);
        return mayBeExecuted() ? new IndeterminateException(message) : new RefusedException(reason, message);
    }

    /** Whether the request was sent and is not known to have been refused. */
    boolean mayBeExecuted() {
        return inFlight || mayBeInLog;
    }

    /** Appends the request number and the execution status to a message. */
    String describe(String what) {
        return what + ", requestNumber=" + (requestNumber == NO_NUMBER ? "none" : requestNumber) + ", executed="
                + (mayBeExecuted() ? "unknown" : "no");
    }

    /** Fails the future. If the request is numbered, the group must skip the number. */
    void fail(GroupClientException failure) {
        input = null;
        if (released != null) {
            released.completeExceptionally(failure);
        }
        completeExceptionally(failure);
    }
}
