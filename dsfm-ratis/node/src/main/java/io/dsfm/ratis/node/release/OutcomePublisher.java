package io.dsfm.ratis.node.release;

import com.google.protobuf.UnsafeByteOperations;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.replica.OutputReader;
import io.dsfm.ratis.proto.EventMessage;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.proto.Settlement;
import io.dsfm.statemachine.internal.EventCodec;
import org.jspecify.annotations.Nullable;

/** Encodes released outcomes for clients. */
final class OutcomePublisher {

    private OutcomePublisher() {}

    static Outcome encode(io.dsfm.ratis.core.base.outcome.Outcome outcome, boolean isProvisional) {
        Outcome.Builder builder = header(outcome).setProvisional(isProvisional);
        Response answer = outcome.response();
        if (answer != null) {
            builder.setTimestampNanos(answer.timestampNanos());
        }
        if (outcome.kind() == io.dsfm.ratis.core.base.outcome.OutcomeKind.OUT_OF_ORDER) {
            builder.setExpectedRequestNumber(outcome.detail());
        }
        addOutput(builder, answer);
        return builder.build();
    }

    /** Encodes the confirmation, revocation or abandonment of a provisional outcome. */
    static Outcome settlement(io.dsfm.ratis.core.base.outcome.Outcome outcome, Settlement settlement) {
        return header(outcome).setSettlement(settlement).build();
    }

    private static Outcome.Builder header(io.dsfm.ratis.core.base.outcome.Outcome outcome) {
        Outcome.Builder builder = Outcome.newBuilder()
                .setClientId(outcome.clientId())
                .setSessionId(outcome.sessionId())
                .setRequestNumber(outcome.number())
                .setKind(kind(outcome.kind()));
        Response answer = outcome.response();
        return answer == null ? builder : builder.setIndex(answer.resultIndex()).setSequence(answer.sequence());
    }

    private static void addOutput(Outcome.Builder builder, @Nullable Response answer) {
        if (answer == null || answer.isSkipped()) {
            return;
        }
        OutputReader output = new OutputReader(answer.output());
        builder.setReply(UnsafeByteOperations.unsafeWrap(output.reply()));
        for (int i = 0; i < output.eventCount(); i++) {
            output.nextEvent((tag, body) -> {
                if (EventCodec.isShownToSender(tag)) {
                    builder.addEvents(EventMessage.newBuilder()
                            .setType(EventCodec.type(tag))
                            .setPayload(UnsafeByteOperations.unsafeWrap(EventCodec.payload(tag, body))));
                }
            });
        }
    }

    private static OutcomeKind kind(io.dsfm.ratis.core.base.outcome.OutcomeKind kind) {
        return switch (kind) {
            case EXECUTED, REPEATED, KEY_REPEATED -> OutcomeKind.EXECUTED;
            case SKIPPED -> OutcomeKind.SKIPPED;
            case ANSWER_FORGOTTEN -> OutcomeKind.ANSWER_FORGOTTEN;
            case OUT_OF_ORDER -> OutcomeKind.OUT_OF_ORDER;
            case SESSION_EXPIRED -> OutcomeKind.SESSION_EXPIRED;
            case SESSION_SUPERSEDED -> OutcomeKind.SESSION_SUPERSEDED;
            case NUMBER_REUSED -> OutcomeKind.NUMBER_REUSED;
            case KEY_REUSED -> OutcomeKind.KEY_REUSED;
            case KEY_TABLE_FULL -> OutcomeKind.KEY_TABLE_FULL;
            case TIMER_FIRED, SESSION_OPENED, SESSIONS_FULL, FOREIGN_CLIENT ->
                throw new IllegalArgumentException("not the outcome of a request: kind=" + kind);
        };
    }
}
