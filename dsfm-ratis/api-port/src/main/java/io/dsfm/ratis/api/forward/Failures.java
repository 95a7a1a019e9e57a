package io.dsfm.ratis.api.forward;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.SessionLostException;
import io.grpc.Status.Code;
import java.util.regex.Pattern;

/**
 * Maps the group client's failures to answers.
 *
 * <p>Invariants: an answer says "not executed" only if the client has guaranteed it. An unknown outcome never has the
 * code UNAVAILABLE or RESOURCE_EXHAUSTED, which proxies and retry policies commonly retry.
 */
final class Failures {

    /** The request number belongs to the port's session, and the caller gets the outcome in a header. */
    private static final Pattern SESSION_FIELDS = Pattern.compile("[:,] (requestNumber=\\w+, )?executed=\\w+$");

    private Failures() {}

    /** Returns the answer to a failed submit; {@code isExpired} is whether its deadline has passed. */
    static Answer ofSubmit(Throwable failure, boolean isExpired) {
        if (failure instanceof RefusedException refused) {
            return refused(refused, Code.UNAVAILABLE);
        }
        if (failure instanceof SessionLostException lost && !lost.mayBeExecuted()) {
            return Answer.notExecuted(Code.UNAVAILABLE, message(failure));
        }
        return Answer.unknown(
                isExpired ? Code.DEADLINE_EXCEEDED : Code.UNKNOWN,
                "the call may have been executed, retry it only with its idempotency key: " + message(failure));
    }

    /** Returns the answer to a failed query, which has no effect whatever became of it. */
    static Answer ofQuery(Throwable failure) {
        return failure instanceof RefusedException refused
                ? refused(refused, Code.INTERNAL)
                : Answer.notExecuted(Code.INTERNAL, message(failure));
    }

    static Answer ofTables(Throwable failure) {
        Code other = failure instanceof IllegalArgumentException ? Code.INVALID_ARGUMENT : Code.INTERNAL;
        return failure instanceof RefusedException refused
                ? refused(refused, Code.ABORTED)
                : Answer.notExecuted(other, message(failure));
    }

    private static Answer refused(RefusedException refused, Code other) {
        return refused.reason() == RefusedException.Reason.TOO_LARGE
                ? Answer.tooLarge(message(refused))
                : Answer.notExecuted(code(refused.reason(), other), message(refused));
    }

    private static Code code(RefusedException.Reason reason, Code other) {
        return switch (reason) {
            case KEY_REUSED, INVALID -> Code.INVALID_ARGUMENT;
            case KEY_TABLE_FULL, HEAP_FULL, TOO_LARGE, OVERLOADED -> Code.RESOURCE_EXHAUSTED;
            case DEADLINE -> Code.DEADLINE_EXCEEDED;
            case NOT_PERMITTED -> Code.PERMISSION_DENIED;
            // Keys work as soon as every member has been reached and runs a recent version.
            case CLOSED, KEYS_UNSUPPORTED -> Code.UNAVAILABLE;
            case OTHER -> other;
        };
    }

    /** Returns the message of a failure, without the fields that mean nothing to a caller of the port. */
    static String message(Throwable failure) {
        String message = failure.getMessage();
        return message == null
                ? failure.toString()
                : SESSION_FIELDS.matcher(message).replaceFirst("");
    }
}
