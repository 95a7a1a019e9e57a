package io.dsfm.maelstrom.node;

import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.workload.RequestException;
import io.dsfm.maelstrom.workload.store.Status;
import io.dsfm.ratis.client.RefusedException;
import java.util.concurrent.CompletionException;

/**
 * Maps failures to Maelstrom error codes. An update may get a definite error only if it never entered any leader's log
 * and never will. The DSFM client knows this, because it tracks every unanswered attempt. Any other failed update is
 * indefinite.
 *
 * <p>Threading: stateless.
 */
final class ErrorMapping {

    private ErrorMapping() {}

    static ErrorCode ofUpdate(Throwable failure) {
        Throwable cause = cause(failure);
        return cause instanceof RefusedException || cause instanceof NotExecutedException
                ? ErrorCode.TEMPORARILY_UNAVAILABLE
                : ErrorCode.CRASH;
    }

    /** Whether the query itself has failed. The client retries the refusals that a fault causes, until its deadline. */
    static boolean isFailureOfQuery(Throwable failure) {
        return cause(failure) instanceof RefusedException refused && refused.reason() == RefusedException.Reason.OTHER;
    }

    /** The error for an input that the store rejected. The input is in the log but changed nothing. */
    static RequestException of(Status status) {
        return switch (status) {
            case MISSING -> new RequestException(ErrorCode.KEY_DOES_NOT_EXIST, "no such key");
            case MISMATCH ->
                new RequestException(ErrorCode.PRECONDITION_FAILED, "the current value differs from the expected one");
            case TOO_LONG -> new RequestException(ErrorCode.ABORT, "a list is too long to be read");
            default -> new RequestException(ErrorCode.MALFORMED_REQUEST, "the store cannot decode the input");
        };
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
