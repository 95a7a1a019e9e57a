package io.dsfm.export;

import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.stream.StreamResult;
import org.jspecify.annotations.Nullable;

/**
 * The group and the clocks, as the {@link ExportLoop} sees them.
 *
 * <p>Threading: the exporter's thread, except for the clocks.
 */
interface Feed {

    /** The end of a subscription. */
    final class Ended extends Exception {

        private static final long serialVersionUID = 1;

        final StreamEndedException.Reason reason;
        final long oldestSequence;
        final boolean isDenied;

        Ended(StreamEndedException.Reason reason, long oldestSequence, boolean isDenied, String message) {
            super(message);
            this.reason = reason;
            this.oldestSequence = oldestSequence;
            this.isDenied = isDenied;
        }
    }

    GroupView view();

    /** Asks the nodes for their status sooner than usual. */
    void refreshView();

    String lastFailure();

    /** Whether the nodes have refused the token from the start, as {@link #lastFailure} explains. */
    default boolean isTokenRefused() {
        return false;
    }

    /** Subscribes after the position or, if it is null, at the configured start. */
    void subscribe(@Nullable Position position);

    /** Returns the next result of the subscription, or null on timeout. */
    @Nullable
    StreamResult take(long timeoutMillis) throws Ended, InterruptedException;

    /** Returns the id of the group that the subscription's results come from. */
    String groupId();

    /** Ends the subscription, if there is one. */
    void unsubscribe();

    void sleep(long millis) throws InterruptedException;

    /** Reads a monotonic clock. */
    long millis();

    /** Reads the wall clock, in milliseconds since the Unix epoch. */
    long epochMillis();
}
