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
import io.dsfm.ratis.wire.FieldTable;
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
    private static final int REPLY = (Outcome.REPLY_FIELD_NUMBER << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int EVENT = (Outcome.EVENTS_FIELD_NUMBER << 3) | WIRETYPE_LENGTH_DELIMITED;
    private static final int EVENT_TYPE = (EventMessage.TYPE_FIELD_NUMBER << 3) | WIRETYPE_VARINT;
    private static final int EVENT_PAYLOAD = (EventMessage.PAYLOAD_FIELD_NUMBER << 3) | WIRETYPE_LENGTH_DELIMITED;

    /** A bit for the number of each varint field. */
    private static final int NUMBERS = 1 << Outcome.CLIENT_ID_FIELD_NUMBER
            | 1 << Outcome.REQUEST_NUMBER_FIELD_NUMBER
            | 1 << Outcome.KIND_FIELD_NUMBER
            | 1 << Outcome.INDEX_FIELD_NUMBER
            | 1 << Outcome.SEQUENCE_FIELD_NUMBER
            | 1 << Outcome.TIMESTAMP_NANOS_FIELD_NUMBER
            | 1 << Outcome.EXPECTED_REQUEST_NUMBER_FIELD_NUMBER
            | 1 << Outcome.SESSION_ID_FIELD_NUMBER
            | 1 << Outcome.PROVISIONAL_FIELD_NUMBER
            | 1 << Outcome.SETTLEMENT_FIELD_NUMBER;

    private final FieldReader fields = new FieldReader();
    /** The column of the events holds their count. */
    private final FieldTable table = new FieldTable();

    private final int batchEnd;

    /** Where the outcomes after those in the table start. */
    private int decodedEnd;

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
        decodedEnd = batchStart;
        decode();
        if (decodedEnd < batchEnd) { // too many outcomes to keep, so they are decoded twice
            while (decodedEnd < batchEnd) {
                decode();
            }
            table.clear();
            decodedEnd = batchStart;
        }
        return true;
    }

    /** Moves to the next outcome; false if there is none. */
    boolean next() {
        if (table.next()) {
            return true;
        }
        decode();
        return table.next();
    }

    /** Replaces the table's rows with the next outcomes, if there are any. */
    private void decode() {
        table.clear();
        fields.seek(decodedEnd);
        while (fields.position() < batchEnd && !table.isFull()) {
            int tag = fields.tag(batchEnd);
            if (tag == OUTCOME) {
                readOutcome(fields.contentEnd(batchEnd));
            } else {
                fields.skip(tag, batchEnd);
            }
        }
        decodedEnd = fields.position();
    }

    private void readOutcome(int end) {
        table.addRow();
        table.setRange(FieldTable.MESSAGE, fields.position(), end - fields.position());
        int eventCount = 0;
        fields.readNumbers(NUMBERS, table, end);
        while (fields.position() < end) {
            int tag = fields.tag(end);
            int field = tag >>> 3;
            if (tag == REPLY) {
                int replyEnd = fields.contentEnd(end);
                table.setRange(field, fields.position(), replyEnd - fields.position());
                fields.seek(replyEnd);
            } else if (tag == EVENT) {
                readEvent(fields.contentEnd(end));
                table.setNumber(field, ++eventCount);
            } else if (FieldReader.isVarint(tag) && field < FieldTable.COLUMNS && (NUMBERS & (1 << field)) != 0) {
                table.setNumber(field, fields.varint(end));
            } else {
                fields.skip(tag, end); // a field of a newer node
            }
            fields.readNumbers(NUMBERS, table, end);
        }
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
        return table.number(Outcome.CLIENT_ID_FIELD_NUMBER);
    }

    long requestNumber() {
        return table.number(Outcome.REQUEST_NUMBER_FIELD_NUMBER);
    }

    OutcomeKind kind() {
        int kind = (int) table.number(Outcome.KIND_FIELD_NUMBER);
        return requireNonNullElse(OutcomeKind.forNumber(kind), OutcomeKind.UNRECOGNIZED);
    }

    long expectedRequestNumber() {
        return table.number(Outcome.EXPECTED_REQUEST_NUMBER_FIELD_NUMBER);
    }

    long sessionId() {
        return table.number(Outcome.SESSION_ID_FIELD_NUMBER);
    }

    boolean isProvisional() {
        return table.number(Outcome.PROVISIONAL_FIELD_NUMBER) != 0;
    }

    Settlement settlement() {
        int settlement = (int) table.number(Outcome.SETTLEMENT_FIELD_NUMBER);
        return requireNonNullElse(Settlement.forNumber(settlement), Settlement.UNRECOGNIZED);
    }

    /** Copies the outcome into a result, which outlives the frame. */
    Result result() {
        int eventCount = (int) table.number(Outcome.EVENTS_FIELD_NUMBER);
        int replyStart = table.offset(Outcome.REPLY_FIELD_NUMBER);
        return new Result(
                requestNumber(),
                table.number(Outcome.INDEX_FIELD_NUMBER),
                table.number(Outcome.SEQUENCE_FIELD_NUMBER),
                table.number(Outcome.TIMESTAMP_NANOS_FIELD_NUMBER),
                fields.copy(replyStart, replyStart + table.length(Outcome.REPLY_FIELD_NUMBER)),
                eventCount == 0 ? List.of() : events(eventCount));
    }

    private List<Result.Event> events(int eventCount) {
        int outcomeStart = table.offset(FieldTable.MESSAGE);
        int outcomeEnd = outcomeStart + table.length(FieldTable.MESSAGE);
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
