package io.dsfm.ratis.client;

import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;
import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.ratis.proto.EventMessage;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeBatch;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.proto.Settlement;
import io.dsfm.ratis.wire.FieldReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A flyweight over the outcomes of one frame. {@link #next} moves to an outcome, and the accessors then return the same
 * values as those of {@link Outcome}. Only {@link #result} allocates.
 *
 * <p>Threading: single-threaded, and valid only as long as the frame's bytes are.
 */
final class OutcomeReader {

    private static final int BATCH = (NodeFrame.OUTCOMES_FIELD_NUMBER << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int OUTCOME = (OutcomeBatch.OUTCOMES_FIELD_NUMBER << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int CLIENT_ID = (Outcome.CLIENT_ID_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int REQUEST_NUMBER = (Outcome.REQUEST_NUMBER_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int KIND = (Outcome.KIND_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int INDEX = (Outcome.INDEX_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int SEQUENCE = (Outcome.SEQUENCE_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int TIMESTAMP = (Outcome.TIMESTAMP_NANOS_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int REPLY = (Outcome.REPLY_FIELD_NUMBER << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int EVENT = (Outcome.EVENTS_FIELD_NUMBER << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int EXPECTED = (Outcome.EXPECTED_REQUEST_NUMBER_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int SESSION_ID = (Outcome.SESSION_ID_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int PROVISIONAL = (Outcome.PROVISIONAL_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int SETTLEMENT = (Outcome.SETTLEMENT_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int EVENT_TYPE = (EventMessage.TYPE_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int EVENT_PAYLOAD = (EventMessage.PAYLOAD_FIELD_NUMBER << 3) | WIRETYPE_LENGTH_DELIMITED;

    private final FieldReader fields = new FieldReader();
    private final int batchEnd;

    private int outcomeStart;
    private int outcomeEnd;
    private long clientId;
    private long requestNumber;
    private int kind;
    private long index;
    private long sequence;
    private long timestampNanos;
    private int replyStart;
    private int replyEnd;
    private int eventCount;
    private long expectedRequestNumber;
    private long sessionId;
    private boolean isProvisional;
    private int settlement;

    // The event that was read last.
    private int eventType;
    private int payloadStart;
    private int payloadEnd;

    private OutcomeReader(ByteBuf bytes, int offset, int length) {
        fields.wrap(bytes, offset);
        batchEnd = offset + length;
    }

    /**
     * Reads a {@link NodeFrame} in place. The whole frame is checked first, so that no part of a malformed frame takes
     * effect.
     *
     * @return null if the frame must go to the generated parser: it is not just one batch of outcomes, or its encoding
     *     is unusual or malformed
     */
    static @Nullable OutcomeReader tryRead(ByteBuf frame, int offset, int length) {
        if (length == 0 || frame.getByte(offset) != BATCH) {
            return null;
        }
        OutcomeReader reader = new OutcomeReader(frame, offset, length);
        try {
            return reader.check() ? reader : null;
        } catch (FieldReader.UnusualEncoding e) {
            return null;
        }
    }

    /** Reads a batch that the generated parser has accepted, by encoding it again in the usual way. */
    static OutcomeReader of(OutcomeBatch batch) {
        try {
            OutcomeBatch known =
                    DiscardUnknownFieldsParser.wrap(OutcomeBatch.parser()).parseFrom(batch.toByteString());
            byte[] bytes = known.toByteArray();
            return new OutcomeReader(Unpooled.wrappedBuffer(bytes), 0, bytes.length);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse a batch of outcomes again", e);
        }
    }

    private boolean check() {
        if (fields.tag(batchEnd) != BATCH || fields.contentEnd(batchEnd) != batchEnd) {
            return false;
        }
        int batchStart = fields.position();
        outcomeEnd = batchStart;
        while (next()) {
            // reading an outcome checks it
        }
        outcomeEnd = batchStart;
        return true;
    }

    /** Moves to the next outcome; false if there is none. */
    boolean next() {
        fields.seek(outcomeEnd);
        while (fields.position() < batchEnd) {
            int tag = fields.tag(batchEnd);
            if (tag == OUTCOME) {
                readOutcome(fields.contentEnd(batchEnd));
                return true;
            }
            fields.skip(tag, batchEnd);
        }
        return false;
    }

    private void readOutcome(int end) {
        clear();
        outcomeStart = fields.position();
        outcomeEnd = end;
        while (fields.position() < end) {
            int tag = fields.tag(end);
            if (FieldReader.isVarint(tag)) {
                set(tag, fields.varint(end));
            } else if (tag == REPLY) {
                replyEnd = fields.contentEnd(end);
                replyStart = fields.position();
                fields.seek(replyEnd);
            } else if (tag == EVENT) {
                readEvent(fields.contentEnd(end));
                eventCount++;
            } else {
                fields.skip(tag, end);
            }
        }
    }

    private void set(int tag, long value) {
        switch (tag) {
            case CLIENT_ID -> clientId = value;
            case REQUEST_NUMBER -> requestNumber = value;
            case KIND -> kind = (int) value;
            case INDEX -> index = value;
            case SEQUENCE -> sequence = value;
            case TIMESTAMP -> timestampNanos = value;
            case EXPECTED -> expectedRequestNumber = value;
            case SESSION_ID -> sessionId = value;
            case PROVISIONAL -> isProvisional = value != 0;
            case SETTLEMENT -> settlement = (int) value;
            default -> {
                // a field of a newer node
            }
        }
    }

    /** Resets every field, because default values are not sent. */
    private void clear() {
        clientId = 0;
        requestNumber = 0;
        kind = 0;
        index = 0;
        sequence = 0;
        timestampNanos = 0;
        replyStart = 0;
        replyEnd = 0;
        eventCount = 0;
        expectedRequestNumber = 0;
        sessionId = 0;
        isProvisional = false;
        settlement = 0;
    }

    private void readEvent(int end) {
        eventType = 0;
        payloadStart = 0;
        payloadEnd = 0;
        while (fields.position() < end) {
            int tag = fields.tag(end);
            if (tag == EVENT_TYPE) {
                eventType = (int) fields.varint(end);
            } else if (tag == EVENT_PAYLOAD) {
                payloadEnd = fields.contentEnd(end);
                payloadStart = fields.position();
                fields.seek(payloadEnd);
            } else {
                fields.skip(tag, end);
            }
        }
    }

    long clientId() {
        return clientId;
    }

    long requestNumber() {
        return requestNumber;
    }

    OutcomeKind kind() {
        return requireNonNullElse(OutcomeKind.forNumber(kind), OutcomeKind.UNRECOGNIZED);
    }

    long expectedRequestNumber() {
        return expectedRequestNumber;
    }

    long sessionId() {
        return sessionId;
    }

    boolean isProvisional() {
        return isProvisional;
    }

    Settlement settlement() {
        return requireNonNullElse(Settlement.forNumber(settlement), Settlement.UNRECOGNIZED);
    }

    /** Copies the outcome into a result, which outlives the frame. */
    Result result() {
        List<Result.Event> events = eventCount == 0 ? List.of() : events();
        return new Result(requestNumber, index, sequence, timestampNanos, fields.copy(replyStart, replyEnd), events);
    }

    private List<Result.Event> events() {
        Result.Event[] events = new Result.Event[eventCount];
        fields.seek(outcomeStart);
        int count = 0;
        while (count < events.length) {
            int tag = fields.tag(outcomeEnd);
            if (tag == EVENT) {
                readEvent(fields.contentEnd(outcomeEnd));
                events[count++] = new Result.Event(eventType, fields.copy(payloadStart, payloadEnd));
            } else {
                fields.skip(tag, outcomeEnd);
            }
        }
        return List.of(events);
    }
}
