package io.dsfm.ratis.stream;

import io.dsfm.statemachine.internal.EventCodec;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes a result as a record: body length (4 bytes), CRC-32C of the body (4), body. The body holds sequence, index,
 * timestamp, client id, number and chain digest (8 each); the reply's length (4) and bytes; the event count (4); and
 * the events, as {@link EventCodec} describes them. All integers are big-endian.
 *
 * <p>Determinism: a record contains only data that all instances agree on, so every node and every replay writes the
 * same bytes.
 *
 * <p>Threading: stateless.
 */
public final class ResultCodec {

    /** The size of the length and checksum that precede the body. */
    public static final int PREFIX_BYTES = 8;

    private static final int SEQUENCE_AT = PREFIX_BYTES;
    private static final int INDEX_AT = SEQUENCE_AT + 8;
    private static final int TIMESTAMP_AT = SEQUENCE_AT + 16;
    static final int CLIENT_AT = SEQUENCE_AT + 24;
    private static final int NUMBER_AT = SEQUENCE_AT + 32;
    private static final int CHAIN_AT = SEQUENCE_AT + 40;
    /** The offset of the reply's length. */
    static final int REPLY_AT = SEQUENCE_AT + 48;

    /** The size of the fields that precede the reply and the events. */
    public static final int HEADER_BYTES = REPLY_AT;

    private static final int SMALLEST_BODY_BYTES = 48 + 8;

    /** Avoids wrapping a ByteBuffer on the hot path, which the JIT does not always optimize away. */
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private ResultCodec() {}

    /**
     * Completes a record in the first {@code sizeBytes} of an array. Its reply and events must already be in place, from
     * {@link #HEADER_BYTES} on.
     */
    public static void writeHeader(
            byte[] record,
            int sizeBytes,
            long sequence,
            long index,
            long timestampNanos,
            long clientId,
            long number,
            long chainDigest) {
        LONGS.set(record, SEQUENCE_AT, sequence);
        LONGS.set(record, INDEX_AT, index);
        LONGS.set(record, TIMESTAMP_AT, timestampNanos);
        LONGS.set(record, CLIENT_AT, clientId);
        LONGS.set(record, NUMBER_AT, number);
        LONGS.set(record, CHAIN_AT, chainDigest);
        seal(record, sizeBytes);
    }

    /** Replaces the chain digest of a valid record. */
    public static void setChainDigest(byte[] record, long chainDigest) {
        LONGS.set(record, CHAIN_AT, chainDigest);
        seal(record, record.length);
    }

    /** Fills in the length and checksum. */
    static void seal(byte[] record, int sizeBytes) {
        INTS.set(record, 0, sizeBytes - PREFIX_BYTES);
        INTS.set(record, Integer.BYTES, crc(record, sizeBytes));
    }

    private static int crc(byte[] record, int sizeBytes) {
        CRC32C crc = new CRC32C();
        crc.update(record, PREFIX_BYTES, sizeBytes - PREFIX_BYTES);
        return (int) crc.getValue();
    }

    /** Returns the size of the record at offset {@code at}, or 0 if its length field is invalid. */
    public static long sizeBytes(ByteBuffer bytes, int at) {
        int bodyBytes = bytes.getInt(at);
        return bodyBytes < SMALLEST_BODY_BYTES ? 0 : PREFIX_BYTES + (long) bodyBytes;
    }

    /** Whether a record's length and checksum are valid. */
    public static boolean isWhole(byte[] record) {
        ByteBuffer bytes = ByteBuffer.wrap(record);
        return record.length >= PREFIX_BYTES + SMALLEST_BODY_BYTES
                && sizeBytes(bytes, 0) == record.length
                && bytes.getInt(4) == crc(record, record.length);
    }

    /** Returns the sequence of a valid record. */
    public static long sequence(byte[] record) {
        return (long) LONGS.get(record, SEQUENCE_AT);
    }

    /** Returns the log index of a valid record. */
    public static long index(byte[] record) {
        return (long) LONGS.get(record, INDEX_AT);
    }

    /** Returns the log time of a record. */
    public static long timestampNanos(byte[] record) {
        return (long) LONGS.get(record, TIMESTAMP_AT);
    }

    /** Returns the client id of a valid record. */
    public static long clientId(byte[] record) {
        return (long) LONGS.get(record, CLIENT_AT);
    }

    /** Returns the request number of a valid record. */
    public static long number(byte[] record) {
        return (long) LONGS.get(record, NUMBER_AT);
    }

    /** Returns the chain digest of a valid record. */
    public static long chainDigest(byte[] record) {
        return (long) LONGS.get(record, CHAIN_AT);
    }

    /**
     * Decodes one record and advances the buffer past it.
     *
     * @throws IllegalArgumentException if the record is truncated or corrupt
     */
    public static StreamResult decode(ByteBuffer bytes) {
        if (bytes.remaining() < PREFIX_BYTES) {
            throw new IllegalArgumentException("truncated result: bytes=" + bytes.remaining());
        }
        long sizeBytes = sizeBytes(bytes, bytes.position());
        if (sizeBytes < PREFIX_BYTES || sizeBytes > bytes.remaining()) {
            throw new IllegalArgumentException(
                    "truncated result: sizeBytes=" + sizeBytes + ", bytes=" + bytes.remaining());
        }
        byte[] record = new byte[(int) sizeBytes];
        bytes.get(record);
        if (!isWhole(record)) {
            throw new IllegalArgumentException("damaged result: checksum mismatch: sizeBytes=" + sizeBytes);
        }
        return decode(record);
    }

    private static StreamResult decode(byte[] record) {
        ByteBuffer body = ByteBuffer.wrap(record).position(SEQUENCE_AT);
        try {
            return new StreamResult(
                    body.getLong(),
                    body.getLong(),
                    body.getLong(),
                    body.getLong(),
                    body.getLong(),
                    body.getLong(),
                    bytes(body),
                    events(body),
                    record);
        } catch (BufferUnderflowException | NegativeArraySizeException e) {
            throw new IllegalArgumentException(
                    "result is shorter than its length fields: sizeBytes=" + record.length, e);
        }
    }

    private static byte[] bytes(ByteBuffer body) {
        int length = body.getInt();
        if (length > body.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        body.get(bytes);
        return bytes;
    }

    private static List<StreamResult.Event> events(ByteBuffer body) {
        int count = body.getInt();
        List<StreamResult.Event> events = new ArrayList<>(Math.min(Math.max(count, 0), 64));
        for (int i = 0; i < count; i++) {
            events.add(event(body.getInt(), bytes(body)));
        }
        return List.copyOf(events);
    }

    private static StreamResult.Event event(int tag, byte[] bytes) {
        if (tag <= EventCodec.TYPE_MAX) {
            return new StreamResult.Event(tag, bytes);
        }
        ByteBuffer body = ByteBuffer.wrap(bytes);
        int payloadAt = bytes.length - EventCodec.payload(tag, body).remaining();
        return new StreamResult.Event(
                EventCodec.type(tag),
                Arrays.copyOfRange(bytes, payloadAt, bytes.length),
                EventCodec.audience(tag, body));
    }
}
