package io.dsfm.ratis.network.gateway;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.SessionOpened;
import io.dsfm.ratis.proto.Settlement;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Records what a client would receive, as generated messages.
 *
 * <p>Threading: any.
 */
public class RecordingSink implements OutcomeSink {

    public final List<Outcome> received = new CopyOnWriteArrayList<>();
    public final List<Refusal> refusals = new CopyOnWriteArrayList<>();

    @Override
    public void onOutcome(Outcome outcome) {
        received.add(outcome);
    }

    @Override
    public void onResult(
            long clientId,
            long sessionId,
            long requestNumber,
            long index,
            long sequence,
            long timestampNanos,
            boolean isProvisional,
            byte[] output,
            int offset) {
        ByteBuffer in = ByteBuffer.wrap(output).position(offset);
        Outcome.Builder outcome = executed(clientId, sessionId, requestNumber, index, sequence)
                .setTimestampNanos(timestampNanos)
                .setProvisional(isProvisional)
                .setReply(ByteString.copyFrom(in, in.getInt()));
        for (int left = in.getInt(); left > 0; left--) {
            outcome.addEventsBuilder().setType(in.getInt()).setPayload(ByteString.copyFrom(in, in.getInt()));
        }
        onOutcome(outcome.build());
    }

    @Override
    public void onConfirmed(long clientId, long sessionId, long requestNumber, long index, long sequence) {
        onOutcome(executed(clientId, sessionId, requestNumber, index, sequence)
                .setSettlement(Settlement.CONFIRMED)
                .build());
    }

    private static Outcome.Builder executed(
            long clientId, long sessionId, long requestNumber, long index, long sequence) {
        return Outcome.newBuilder()
                .setClientId(clientId)
                .setSessionId(sessionId)
                .setRequestNumber(requestNumber)
                .setKind(OutcomeKind.EXECUTED)
                .setIndex(index)
                .setSequence(sequence);
    }

    @Override
    public void onSessionOpened(SessionOpened opened) {}

    @Override
    public void flush() {}

    @Override
    public void onRefused(Refusal refusal) {
        refusals.add(refusal);
    }

    @Override
    public void onLeaderChanged(Leader leader) {}
}
