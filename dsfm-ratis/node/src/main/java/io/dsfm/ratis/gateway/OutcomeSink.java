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

    /**
     * Accepts the released result of an executed request, like {@link #onOutcome} but without objects. The sink must not
     * modify {@code output}.
     *
     * @param output holds the reply and events from {@code offset} on, as encoded by {@code core.Output}
     */
    default void onResult(
            long clientId,
            long sessionId,
            long requestNumber,
            long index,
            long sequence,
            long timestampNanos,
            boolean isProvisional,
            byte[] output,
            int offset) {
        java.nio.ByteBuffer in = java.nio.ByteBuffer.wrap(output).position(offset);
        Outcome.Builder outcome = Outcome.newBuilder()
                .setClientId(clientId)
                .setSessionId(sessionId)
                .setRequestNumber(requestNumber)
                .setKind(io.dsfm.ratis.proto.OutcomeKind.EXECUTED)
                .setIndex(index)
                .setSequence(sequence)
                .setTimestampNanos(timestampNanos)
                .setProvisional(isProvisional)
                .setReply(com.google.protobuf.ByteString.copyFrom(in, in.getInt()));
        for (int left = in.getInt(); left > 0; left--) {
            outcome.addEventsBuilder()
                    .setType(in.getInt())
                    .setPayload(com.google.protobuf.ByteString.copyFrom(in, in.getInt()));
        }
        onOutcome(outcome.build());
    }

    /** Accepts the confirmation of an executed request's provisional result, in order with the results. */
    default void onConfirmed(long clientId, long sessionId, long requestNumber, long index, long sequence) {
        onOutcome(Outcome.newBuilder()
                .setClientId(clientId)
                .setSessionId(sessionId)
                .setRequestNumber(requestNumber)
                .setKind(io.dsfm.ratis.proto.OutcomeKind.EXECUTED)
                .setIndex(index)
                .setSequence(sequence)
                .setSettlement(io.dsfm.ratis.proto.Settlement.CONFIRMED)
                .build());
    }

    /** Reports that a session requested on this connection is open. */
    void onSessionOpened(SessionOpened opened);

    /** Sends the buffered results. */
    void flush();

    /** Reports that an accepted request failed to enter the log. */
    void onRefused(Refusal refusal);

    /** Reports a leader change. Requests without a result may or may not be in the log. */
    void onLeaderChanged(Leader leader);
}
