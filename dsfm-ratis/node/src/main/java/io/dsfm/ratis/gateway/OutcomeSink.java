package io.dsfm.ratis.gateway;

import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.SessionOpened;

/**
 * Receives what the node sends to one client connection.
 *
 * <p>Threading: only the node's release thread calls {@link #onOutcome}, {@link #onSessionOpened} and {@link #flush};
 * any thread may call the other methods. No method blocks: messages are buffered up to a limit, beyond which the
 * connection is closed.
 */
public interface OutcomeSink {

    /** Returns the name that owns the client's ids, or an empty string if clients are not authenticated. */
    default String clientName() {
        return "";
    }

    /** Returns the name that the client's idempotency keys belong to, unless a request names another. */
    default String keyOwner() {
        return "";
    }

    /** Accepts a released result, which may be buffered until {@link #flush}. */
    void onOutcome(Outcome outcome);

    /** Reports that a session requested on this connection is open. */
    void onSessionOpened(SessionOpened opened);

    /** Sends the buffered results. */
    void flush();

    /** Reports that an accepted request failed to enter the log. */
    void onRefused(Refusal refusal);

    /** Reports a leader change. Requests without a result may or may not be in the log. */
    void onLeaderChanged(Leader leader);
}
