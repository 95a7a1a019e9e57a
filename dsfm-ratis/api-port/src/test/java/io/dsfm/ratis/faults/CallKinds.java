package io.dsfm.ratis.faults;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.MemoryLinks.Part;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Recognizes the messages that deliver a call. A message with several inputs has the kind that is listed last. */
final class CallKinds {

    private CallKinds() {}

    /** The entries that a leader replicates. Its courier's inputs to the own group pass no link before that. */
    static Kind withinGroup(Message message) {
        if (message.type() != PeerMessage.APPEND_ENTRIES || message.part() != Part.REQUEST) {
            return Kind.OTHER;
        }
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        try {
            for (LogEntryProto entry :
                    AppendEntriesRequestProto.parseFrom(message.body()).getEntriesList()) {
                if (entry.hasStateMachineLogEntry()) {
                    addInputs(entry, kinds);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return last(kinds);
    }

    /** The frames between a courier and the other group. */
    static Kind betweenGroups(Message message) {
        try {
            return message.part() == Part.REQUEST
                    ? ofCourier(ClientFrame.parseFrom(message.body()))
                    : ofReceiver(NodeFrame.parseFrom(message.body()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void addInputs(LogEntryProto entry, Set<Kind> kinds) throws IOException {
        byte[] bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
        for (Input input :
                InputBatchCodec.decode(entry.getTerm(), entry.getIndex(), bytes).inputs()) {
            if (input instanceof Input.Submit submit && !submit.skip()) {
                kinds.add(ofEntry(Envelope.decode(ByteBuffer.wrap(bytes, submit.offset(), submit.length()))));
            }
        }
    }

    private static Kind ofEntry(Envelope input) throws IOException {
        return switch (input.name()) {
            case "Send" -> Kind.SEND_ENTRY;
            case "$Found" -> Kind.FOUND_ENTRY;
            case "$Reply" ->
                Calls.Reply.parseFrom(input.body()).getItem().getNumber() == 0 ? Kind.HISTORY_ENTRY : Kind.REPLY_ENTRY;
            case "$Call" ->
                switch (ofCall(input)) {
                    case GREETING -> Kind.GREETING_ENTRY;
                    case SETTLEMENT -> Kind.SETTLEMENT_ENTRY;
                    default -> Kind.CALL_ENTRY;
                };
            default -> Kind.OTHER;
        };
    }

    private static Kind ofCall(Envelope input) throws IOException {
        Calls.Call call = Calls.Call.parseFrom(input.body());
        if (call.getItem().getNumber() != 0) {
            return Kind.CALL;
        }
        return call.getSettledThrough() == 0 ? Kind.GREETING : Kind.SETTLEMENT;
    }

    private static Kind ofCourier(ClientFrame frame) throws IOException {
        if (frame.hasQuery()) {
            return Kind.INTRODUCTION;
        }
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        for (Submit submit : frame.getSubmit().getRequestsList()) {
            if (!submit.getSkip()) {
                kinds.add(ofCall(Envelope.decode(submit.getInput().asReadOnlyByteBuffer())));
            }
        }
        return frame.hasOpenSession() ? Kind.OPEN_SESSION : last(kinds);
    }

    private static Kind ofReceiver(NodeFrame frame) throws IOException {
        if (frame.hasAnswer()) {
            return Kind.INTRODUCTION_ANSWER;
        }
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        for (Outcome outcome : frame.getOutcomes().getOutcomesList()) {
            if (!outcome.getReply().isEmpty()) {
                Reply reply = Reply.decode(outcome.getReply().asReadOnlyByteBuffer());
                Calls.Receipt receipt = Calls.Receipt.parseFrom(reply.response());
                if (receipt.getReceiverHistory() != 0) {
                    kinds.add(receipt.hasOutcome() ? Kind.CALL_RECEIPT : Kind.GREETING_RECEIPT);
                }
            }
        }
        return frame.hasSessionOpened() ? Kind.SESSION_OPENED : last(kinds);
    }

    private static Kind last(Set<Kind> kinds) {
        return kinds.stream().reduce(Kind.OTHER, (earlier, later) -> later);
    }
}
