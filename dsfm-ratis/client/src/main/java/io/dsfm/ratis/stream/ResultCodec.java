package io.dsfm.ratis.stream;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The bytes of one result: the length of the body (4 bytes), the CRC-32C of the body (4), and the body: sequence, index,
 * timestamp, client id, number and chain digest (8 each); the length of the reply (4) and the reply; the number of events
 * (4), and for each its type (4), length (4) and bytes. Everything big endian.
 *
 * <p>Determinism: made of what all instances agree on and of nothing else, so that every node and every replay writes the
 * same.
 *
 * <p>Threading: pure.
 */
public final class ResultCodec {

    /** What comes before the body. */
    public static final int PREFIX_BYTES = 8;

    private static final int SEQUENCE_AT = PREFIX_BYTES;
    private static final int INDEX_AT = SEQUENCE_AT + 8;
    private static final int CLIENT_AT = SEQUENCE_AT + 24;
    private static final int CHAIN_AT = SEQUENCE_AT + 40;
    /** Where the reply's length is. */
    static final int REPLY_AT = SEQUENCE_AT + 48;

    private static final int SMALLEST_BODY_BYTES = 48 + 8;

    /** Every result passes here several times, and the compiler does not always optimize a wrapping buffer away. */
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private ResultCodec() {}

    /**
     * The record of one result; the parameters are those of {@link StreamResult}.
     *
     * @param output the reply and the events as they stand in the record, and what else the state machine gave behind them
     * @param resultBytes how many bytes of the output are reply and events
     */
    public static byte[] encode(
            long sequence,
            long index,
            long timestampNanos,
            long clientId,
            long number,
            long chainDigest,
            byte[] output,
            int resultBytes) {
        ByteBuffer record = ByteBuffer.allocate(REPLY_AT + resultBytes);
        record.position(PREFIX_BYTES);
        record.putLong(sequence)
                .putLong(index)
                .putLong(timestampNanos)
                .putLong(clientId)
                .putLong(number)
                .putLong(chainDigest)
                .put(output, 0, resultBytes);
        return seal(record.array());
    }

    /** Writes length and checksum in front of the body. */
    static byte[] seal(byte[] record) {
        INTS.set(record, 0, record.length - PREFIX_BYTES);
        INTS.set(record, Integer.BYTES, crc(record));
        return record;
    }

    private static int crc(byte[] record) {
        CRC32C crc = new CRC32C();
        crc.update(record, PREFIX_BYTES, record.length - PREFIX_BYTES);
        return (int) crc.getValue();
    }

    /** The length of the record that starts with these {@link #PREFIX_BYTES} bytes; below them if none starts so. */
    public static long sizeBytes(ByteBuffer bytes, int at) {
        int bodyBytes = bytes.getInt(at);
        return bodyBytes < SMALLEST_BODY_BYTES ? 0 : PREFIX_BYTES + (long) bodyBytes;
    }

    /** Whether a record is as it was written. */
    public static boolean isWhole(byte[] record) {
        ByteBuffer bytes = ByteBuffer.wrap(record);
        return record.length >= PREFIX_BYTES + SMALLEST_BODY_BYTES
                && sizeBytes(bytes, 0) == record.length
                && bytes.getInt(4) == crc(record);
    }

    /** The sequence in a whole record. */
    public static long sequence(byte[] record) {
        return (long) LONGS.get(record, SEQUENCE_AT);
    }

    /** The index of the log entry in a whole record. */
    public static long index(byte[] record) {
        return (long) LONGS.get(record, INDEX_AT);
    }

    /** The client id in a whole record. */
    static long clientId(byte[] record) {
        return (long) LONGS.get(record, CLIENT_AT);
    }

    /** The chain digest in a whole record. */
    public static long chainDigest(byte[] record) {
        return (long) LONGS.get(record, CHAIN_AT);
    }

    /**
     * Reads one record.
     *
     * @param bytes positioned at the record; behind it afterwards
     * @throws IllegalArgumentException if there is no whole record
     */
    public static StreamResult decode(ByteBuffer bytes) {
        if (bytes.remaining() < PREFIX_BYTES) {
            throw new IllegalArgumentException("not a result: bytes=" + bytes.remaining());
        }
        long sizeBytes = sizeBytes(bytes, bytes.position());
        if (sizeBytes < PREFIX_BYTES || sizeBytes > bytes.remaining()) {
            throw new IllegalArgumentException("not a result: sizeBytes=" + sizeBytes + ", bytes=" + bytes.remaining());
        }
        byte[] record = new byte[(int) sizeBytes];
        bytes.get(record);
        if (!isWhole(record)) {
            throw new IllegalArgumentException(
                    "a result is damaged: its checksum does not fit: sizeBytes=" + sizeBytes);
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
            throw new IllegalArgumentException("a result is shorter than it says: sizeBytes=" + record.length, e);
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
            events.add(new StreamResult.Event(body.getInt(), bytes(body)));
        }
        return List.copyOf(events);
    }
}
