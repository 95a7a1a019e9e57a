package io.dsfm.ratis.client;

import io.dsfm.ratis.config.Right;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Why a client has permanently lost its session, or could not open one.
 *
 * @param what a human-readable reason
 * @param type creates the exception for requests that were never sent
 */
record SessionLoss(String what, Function<String, GroupClientException> type) {

    /** Creates a loss; {@code missing} is the right that the client lacks, or null if the cause is something else. */
    static SessionLoss of(String what, @Nullable Right missing) {
        return new SessionLoss(
                what,
                missing == null
                        ? message -> new SessionLostException(message, false)
                        : message -> new NotPermittedException(message, missing));
    }

    /** The exception for a request that was never sent. */
    GroupClientException exception(String message) {
        return type.apply(message);
    }

    /** The exception for a submitted request: always {@link SessionLostException} if it may have been executed. */
    GroupClientException exception(Request request) {
        String message = request.describe(what);
        return request.mayBeExecuted() ? new SessionLostException(message, true) : exception(message);
    }
}
