package io.dsfm.ratis.network.gateway;

import static com.google.protobuf.CodedOutputStream.computeUInt64SizeNoTag;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;

import io.dsfm.ratis.proto.EventMessage;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeBatch;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.proto.Settlement;
import io.dsfm.ratis.wire.WireProtocol;
import io.dsfm.statemachine.internal.EventCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one connection's outcomes into frames, each in one pooled buffer. The bytes are those that the generated code
 * would write for a {@link NodeFrame} with an {@link OutcomeBatch}. Once its frames are taken, it holds no buffer.
 *
 * <p>Threading: one thread at a time.
 */
final class OutcomeEncoder {

    /** The maximum bytes of outcomes per frame, as counted for the send buffer. A single outcome may exceed it. */
    static final int FRAME_BYTES = 64 << 10;

    static final int FRAME_OUTCOMES = 1_024;

    /** Room for the length prefix, and for the tag and length of the batch, which are known only at the end. */
    private static final int HEADROOM_BYTES = WireProtocol.LENGTH_BYTES + 1 + 5;

    /** More than all of an outcome's tags, lengths and numbers together, apart from its events. */
    private static final int NUMBERS_BYTES = 96;

    private static final int PENDING_BYTES = 512;

    private final ByteBufAllocator allocator;
    private final ConnectionPublisher publisher;
    private final ArrayDeque<OutcomeFrame> complete = new ArrayDeque<>(1);
    /** Collects varints and short payloads, which is cheaper than writing each to the frame. */
    private final byte[] pending = new byte[PENDING_BYTES];

    private int pendingBytes;
    private ByteBuf frame = Unpooled.EMPTY_BUFFER;
    private int frameOutcomes;
    private long frameReservedBytes;
    /** The size of the previous frame, as a guess at the next one's. */
    private int expectedBytes;

    OutcomeEncoder(ByteBufAllocator allocator, ConnectionPublisher publisher) {
        this.allocator = allocator;
        this.publisher = publisher;
    }

    /** Adds any outcome. Like the other methods that add one, it returns the bytes to reserve for it. */
    long add(Outcome outcome) {
        byte[] bytes = outcome.toByteArray();
        long reserved = begin(bytes.length);
        write(bytes, 0, bytes.length);
        return reserved;
    }

    /** See {@link OutcomeSink#onResult}. */
    long addResult(
            long clientId,
            long sessionId,
            long requestNumber,
            long index,
            long sequence,
            long timestampNanos,
            boolean isProvisional,
            byte[] output,
            int offset) {
        int replyBytes = readInt(output, offset);
        int reply = offset + Integer.BYTES;
        int events = reply + replyBytes;
        long reserved = begin(headBytes(clientId, requestNumber, index, sequence)
                + numberBytes(timestampNanos)
                + payloadBytes(replyBytes)
                + eventsBytes(output, events)
                + numberBytes(sessionId)
                + numberBytes(isProvisional ? 1 : 0));
        putHead(clientId, requestNumber, index, sequence);
        putNumber(Outcome.TIMESTAMP_NANOS_FIELD_NUMBER, timestampNanos);
        putPayload(Outcome.REPLY_FIELD_NUMBER, output, reply, replyBytes);
        putEvents(output, events);
        putNumber(Outcome.SESSION_ID_FIELD_NUMBER, sessionId);
        putNumber(Outcome.PROVISIONAL_FIELD_NUMBER, isProvisional ? 1 : 0);
        return reserved;
    }

    /** See {@link OutcomeSink#onConfirmed}. */
    long addConfirmed(long clientId, long sessionId, long requestNumber, long index, long sequence) {
        long reserved = begin(headBytes(clientId, requestNumber, index, sequence)
                + numberBytes(sessionId)
                + numberBytes(Settlement.CONFIRMED_VALUE));
        putHead(clientId, requestNumber, index, sequence);
        putNumber(Outcome.SESSION_ID_FIELD_NUMBER, sessionId);
        putNumber(Outcome.SETTLEMENT_FIELD_NUMBER, Settlement.CONFIRMED_VALUE);
        return reserved;
    }

    /** Removes the oldest frame, which the caller must send or discard. Returns null if there are no outcomes. */
    @Nullable
    OutcomeFrame poll() {
        return complete.isEmpty() && frameOutcomes > 0 ? endFrame() : complete.poll();
    }

    /** Drops all outcomes and releases their buffers. */
    void discard() {
        complete.forEach(OutcomeFrame::discard);
        complete.clear();
        frame.release();
        resetFrame();
    }

    /** Starts an outcome of this size, in a new frame if the current one is full. */
    private long begin(int sizeBytes) {
        long reserved = sizeBytes + (long) ConnectionPublisher.OVERHEAD_BYTES;
        if (frameOutcomes == FRAME_OUTCOMES || (frameOutcomes > 0 && frameReservedBytes + reserved > FRAME_BYTES)) {
            complete.add(endFrame());
        }
        if (frameOutcomes == 0) {
            frame = allocator.ioBuffer(HEADROOM_BYTES + Math.max(nestedBytes(sizeBytes), expectedBytes));
            frame.writerIndex(HEADROOM_BYTES);
        }
        frame.ensureWritable(pendingBytes + nestedBytes(sizeBytes)); // so that poll() cannot run out of direct memory
        makeRoomForNumbers();
        frameOutcomes++;
        frameReservedBytes += reserved;
        putLength(OutcomeBatch.OUTCOMES_FIELD_NUMBER, sizeBytes);
        return reserved;
    }

    private OutcomeFrame endFrame() {
        writePending();
        int batchBytes = frame.writerIndex() - HEADROOM_BYTES;
        putLength(NodeFrame.OUTCOMES_FIELD_NUMBER, batchBytes);
        int start = HEADROOM_BYTES - pendingBytes - WireProtocol.LENGTH_BYTES;
        frame.setInt(start, pendingBytes + batchBytes)
                .setBytes(start + WireProtocol.LENGTH_BYTES, pending, 0, pendingBytes)
                .readerIndex(start);
        expectedBytes = Math.min(batchBytes, FRAME_BYTES);
        OutcomeFrame ended = new OutcomeFrame(publisher, frame, frameOutcomes, frameReservedBytes);
        resetFrame();
        return ended;
    }

    private void resetFrame() {
        frame = Unpooled.EMPTY_BUFFER;
        frameOutcomes = 0;
        frameReservedBytes = 0;
        pendingBytes = 0;
    }

    private static int headBytes(long clientId, long requestNumber, long index, long sequence) {
        return numberBytes(clientId)
                + numberBytes(requestNumber)
                + numberBytes(OutcomeKind.EXECUTED_VALUE)
                + numberBytes(index)
                + numberBytes(sequence);
    }

    private void putHead(long clientId, long requestNumber, long index, long sequence) {
        putNumber(Outcome.CLIENT_ID_FIELD_NUMBER, clientId);
        putNumber(Outcome.REQUEST_NUMBER_FIELD_NUMBER, requestNumber);
        putNumber(Outcome.KIND_FIELD_NUMBER, OutcomeKind.EXECUTED_VALUE);
        putNumber(Outcome.INDEX_FIELD_NUMBER, index);
        putNumber(Outcome.SEQUENCE_FIELD_NUMBER, sequence);
    }

    private static int eventsBytes(byte[] output, int offset) {
        int bytes = 0;
        int event = offset + Integer.BYTES;
        for (int left = readInt(output, offset); left > 0; left--) {
            int tag = readInt(output, event);
            int body = event + 2 * Integer.BYTES;
            int end = body + readInt(output, event + Integer.BYTES);
            if (EventCodec.isShownToSender(tag)) {
                bytes += nestedBytes(
                        numberBytes(EventCodec.type(tag)) + payloadBytes(end - payloadAt(output, tag, body)));
            }
            event = end;
        }
        return bytes;
    }

    private void putEvents(byte[] output, int offset) {
        int event = offset + Integer.BYTES;
        for (int left = readInt(output, offset); left > 0; left--) {
            int tag = readInt(output, event);
            int body = event + 2 * Integer.BYTES;
            int end = body + readInt(output, event + Integer.BYTES);
            if (EventCodec.isShownToSender(tag)) {
                int type = EventCodec.type(tag);
                int payload = payloadAt(output, tag, body);
                makeRoomForNumbers();
                putLength(Outcome.EVENTS_FIELD_NUMBER, numberBytes(type) + payloadBytes(end - payload));
                putNumber(EventMessage.TYPE_FIELD_NUMBER, type);
                putPayload(EventMessage.PAYLOAD_FIELD_NUMBER, output, payload, end - payload);
            }
            event = end;
        }
    }

    /** Skips the recipients, as {@link EventCodec#payload} does, but without a buffer. */
    private static int payloadAt(byte[] output, int tag, int body) {
        return (tag & EventCodec.RESTRICTED) == 0 ? body : body + Integer.BYTES + readInt(output, body);
    }

    // Protobuf omits zeros and empty payloads. All field numbers here are below 16, so a tag is one byte.

    private static int numberBytes(long value) {
        return value == 0 ? 0 : 1 + computeUInt64SizeNoTag(value);
    }

    private void putNumber(int field, long value) {
        if (value != 0) {
            pending[pendingBytes++] = (byte) (field << 3);
            putVarint(value);
        }
    }

    private static int payloadBytes(int length) {
        return length == 0 ? 0 : nestedBytes(length);
    }

    private void putPayload(int field, byte[] bytes, int offset, int length) {
        if (length > 0) {
            putLength(field, length);
            write(bytes, offset, length);
        }
    }

    private static int nestedBytes(int length) {
        return 1 + computeUInt64SizeNoTag(length) + length;
    }

    private void putLength(int field, int length) {
        pending[pendingBytes++] = (byte) (field << 3 | WIRETYPE_LENGTH_DELIMITED);
        putVarint(length);
    }

    private void putVarint(long value) {
        int at = pendingBytes;
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            pending[at++] = (byte) (rest | 0x80);
        }
        pending[at] = (byte) rest;
        pendingBytes = at + 1;
    }

    private void write(byte[] bytes, int offset, int length) {
        if (length <= PENDING_BYTES - NUMBERS_BYTES - pendingBytes) {
            System.arraycopy(bytes, offset, pending, pendingBytes, length);
            pendingBytes += length;
        } else {
            writePending();
            frame.writeBytes(bytes, offset, length);
        }
    }

    private void makeRoomForNumbers() {
        if (pendingBytes > PENDING_BYTES - NUMBERS_BYTES) {
            writePending();
        }
    }

    private void writePending() {
        if (pendingBytes > 0) {
            frame.writeBytes(pending, 0, pendingBytes);
            pendingBytes = 0;
        }
    }

    private static int readInt(byte[] bytes, int at) {
        return bytes[at] << 24 | (bytes[at + 1] & 0xff) << 16 | (bytes[at + 2] & 0xff) << 8 | (bytes[at + 3] & 0xff);
    }
}
