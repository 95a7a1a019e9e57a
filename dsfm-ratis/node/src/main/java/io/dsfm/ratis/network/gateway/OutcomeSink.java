package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.SessionOpened;
import io.dsfm.ratis.tls.Caller;

/**
 * Receives what the node sends to one client connection.
 *
 * <p>Threading: only the node's release thread passes outcomes and calls {@link #onSessionOpened}. It must call
 * {@link #flush} afterwards, since buffered outcomes occupy pooled memory. Any thread may call the other methods. No
 * method blocks: messages are buffered up to a limit, beyond which the connection is closed.
 */
public interface OutcomeSink {

    default Caller caller() {
        return Caller.ANYBODY;
    }

    /** Accepts a released result, which may be buffered until {@link #flush}. */
    void onOutcome(Outcome outcome);

    /**
     * Accepts the released result of an executed request, like {@link #onOutcome} but without objects. The sink must not
     * modify {@code output}.
     *
     * @param output holds the reply and events from {@code offset} on, as encoded by {@code core.Output}
     */
    void onResult(
            long clientId,
            long sessionId,
            long requestNumber,
            long index,
            long sequence,
            long timestampNanos,
            boolean isProvisional,
            byte[] output,
            int offset);

    /** Accepts the confirmation of an executed request's provisional result, in order with the results. */
    void onConfirmed(long clientId, long sessionId, long requestNumber, long index, long sequence);

    void onSessionOpened(SessionOpened opened);

    void flush();

    /** Reports that an accepted request failed to enter the log. */
    void onRefused(Refusal refusal);

    /** Reports a leader change. Requests without a result may or may not be in the log. */
    void onLeaderChanged(Leader leader);
}
