package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.stream.ResultCodec;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * Turns a block of a {@link BlockWriter} back into the same records, byte for byte. Each reader is used once.
 *
 * <p>Threading: one thread.
 */
final class BlockReader {

    private final ByteBuffer block;
    /** The record of the current result, without its header. */
    private final ByteBuffer scratch;

    private long sequence;
    private long index;
    private long timestampNanos;
    private long clientId;
    private long number;
    private long chainDigest;

    /**
     * Starts before the first result.
     *
     * @param block one whole block, from 0 to the limit
     * @param scratch has room for {@link BlockWriter#RECORD_BYTES_MAX}
     */
    BlockReader(ByteBuffer block, ByteBuffer scratch) {
        this.block = block.position(Frame.HEADER_BYTES);
        this.scratch = scratch;
        this.sequence = Frame.firstSequence(block, 0) - 1;
    }

    /** Passes the records from a sequence on to the reader, and returns false as soon as the reader does. */
    boolean read(long from, Predicate<byte[]> reader) {
        while (block.hasRemaining()) {
            advance();
            if (sequence >= from && !reader.test(record())) {
                return false;
            }
        }
        return true;
    }

    /** Makes the block end with this sequence, and returns it. Only its header and its size change. */
    ByteBuffer cutAfter(long lastSequence) {
        while (sequence < lastSequence) {
            advance();
        }
        Frame.sealBlock(block.flip(), Frame.firstSequence(block, 0), lastSequence, index);
        return block;
    }

    private void advance() {
        int flags = block.get();
        sequence++;
        if ((flags & BlockWriter.OTHER_ENTRY) != 0) {
            index += difference();
            timestampNanos += difference();
        }
        clientId += (flags & BlockWriter.OTHER_CLIENT) != 0 ? difference() : 0;
        number += (flags & BlockWriter.OTHER_NUMBER) != 0 ? difference() : 1;
        chainDigest = block.getLong();

        scratch.position(ResultCodec.HEADER_BYTES);
        copyPayload();
        int events = (flags & BlockWriter.EVENTS) != 0 ? (int) varint() : 0;
        scratch.putInt(events);
        for (int i = 0; i < events; i++) {
            scratch.putInt((int) varint());
            copyPayload();
        }
    }

    private byte[] record() {
        byte[] record = new byte[scratch.position()];
        scratch.get(0, record);
        ResultCodec.writeHeader(record, record.length, sequence, index, timestampNanos, clientId, number, chainDigest);
        return record;
    }

    private void copyPayload() {
        int length = (int) varint();
        scratch.putInt(length).put(block.array(), block.arrayOffset() + block.position(), length);
        block.position(block.position() + length);
    }

    private long difference() {
        long encoded = varint();
        return (encoded >>> 1) ^ -(encoded & 1);
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = block.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
