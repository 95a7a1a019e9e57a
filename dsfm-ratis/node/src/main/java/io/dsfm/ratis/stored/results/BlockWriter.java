package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.stream.ResultCodec;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Packs consecutive results into a {@linkplain Frame block}. Each result consists of:
 *
 * <ol>
 *   <li>one byte of flags;
 *   <li>with {@link #OTHER_ENTRY}, the differences of the log index and the time from the previous result's;
 *   <li>with {@link #OTHER_CLIENT}, the difference of the client id;
 *   <li>with {@link #OTHER_NUMBER}, the difference of the request number, which is otherwise 1;
 *   <li>the chain digest (8 bytes);
 *   <li>the reply's length and bytes;
 *   <li>with {@link #EVENTS}, their count, and the tag, length and bytes of each.
 * </ol>
 *
 * <p>The other numbers are varints as in Protobuf, and differences are ZigZag-encoded. Before a block's first result,
 * all fields are 0. Payloads are not compressed, which would cost more CPU than writing them.
 *
 * <p>Threading: one thread.
 */
final class BlockWriter {

    static final int OTHER_ENTRY = 1;
    static final int OTHER_CLIENT = 2;
    static final int OTHER_NUMBER = 4;
    static final int EVENTS = 8;

    /** A larger record would gain too little. Part of the format, since readers size their buffer by it. */
    static final int RECORD_BYTES_MAX = 2 << 10;

    /** A seek decodes up to one block. */
    static final int FULL_BYTES = 8 << 10;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] bytes = new byte[FULL_BYTES + 2 * RECORD_BYTES_MAX];
    private final ByteBuffer view = ByteBuffer.wrap(bytes);
    private int sizeBytes = Frame.HEADER_BYTES;
    private int results;

    // The fields of the previous result.
    private long lastIndex;
    private long lastNanos;
    private long lastClientId;
    private long lastNumber;

    /** Adds a record of at most {@link #RECORD_BYTES_MAX}. The block must not be full. */
    void add(byte[] record) {
        int flagsAt = putFields(
                ResultCodec.index(record),
                ResultCodec.timestampNanos(record),
                ResultCodec.clientId(record),
                ResultCodec.number(record),
                ResultCodec.chainDigest(record));
        putOutput(flagsAt, record, ResultCodec.HEADER_BYTES);
    }

    /** Adds one result of a run. The block must not be full. */
    void add(ResultRun run, long position) {
        int flagsAt = putFields(
                run.logIndex(),
                run.timestampNanos(),
                run.clientIdAt(position),
                run.numberAt(position),
                run.chainDigestAt(position));
        putOutput(flagsAt, run.outputs(), run.outputOffsetAt(position));
    }

    /** Starts a result, and returns the offset of its flags. */
    private int putFields(long index, long timestampNanos, long clientId, long number, long chainDigest) {
        int flagsAt = sizeBytes++;
        int flags = 0;
        if (index != lastIndex || timestampNanos != lastNanos) {
            flags |= OTHER_ENTRY;
            putDifference(index - lastIndex);
            putDifference(timestampNanos - lastNanos);
        }
        if (clientId != lastClientId) {
            flags |= OTHER_CLIENT;
            putDifference(clientId - lastClientId);
        }
        if (number != lastNumber + 1) {
            flags |= OTHER_NUMBER;
            putDifference(number - lastNumber);
        }
        bytes[flagsAt] = (byte) flags;
        LONGS.set(bytes, sizeBytes, chainDigest);
        sizeBytes += Long.BYTES;

        results++;
        lastIndex = index;
        lastNanos = timestampNanos;
        lastClientId = clientId;
        lastNumber = number;
        return flagsAt;
    }

    private void putOutput(int flagsAt, byte[] output, int offset) {
        int at = putPayload(output, offset);
        int events = (int) INTS.get(output, at);
        at += Integer.BYTES;
        if (events > 0) {
            bytes[flagsAt] |= EVENTS;
            putVarint(events);
        }
        for (int i = 0; i < events; i++) {
            putVarint(Integer.toUnsignedLong((int) INTS.get(output, at)));
            at = putPayload(output, at + Integer.BYTES);
        }
    }

    /** Copies a length and as many bytes, and returns where they end in the output. */
    private int putPayload(byte[] output, int at) {
        int length = (int) INTS.get(output, at);
        putVarint(length);
        System.arraycopy(output, at + Integer.BYTES, bytes, sizeBytes, length);
        sizeBytes += length;
        return at + Integer.BYTES + length;
    }

    private void putDifference(long difference) {
        putVarint((difference << 1) ^ (difference >> 63));
    }

    private void putVarint(long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            bytes[sizeBytes++] = (byte) (rest | 0x80);
        }
        bytes[sizeBytes++] = (byte) rest;
    }

    int results() {
        return results;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    boolean isFull() {
        return sizeBytes >= FULL_BYTES;
    }

    /** Returns the finished block, which is valid until the next result is added, and starts an empty one. */
    ByteBuffer finish(long firstSequence) {
        Frame.sealBlock(view.clear().limit(sizeBytes), firstSequence, firstSequence + results - 1, lastIndex);
        clear();
        return view;
    }

    void clear() {
        sizeBytes = Frame.HEADER_BYTES;
        results = 0;
        lastIndex = 0;
        lastNanos = 0;
        lastClientId = 0;
        lastNumber = 0;
    }
}
