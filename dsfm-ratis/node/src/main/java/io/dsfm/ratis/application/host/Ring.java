package io.dsfm.ratis.application.host;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A single-producer, single-consumer ring buffer of records in shared memory. Agrona's ring buffer would need an
 * {@code --add-opens} flag in every program that embeds a node.
 *
 * <p>A record is an 8-byte header with a code and a length, followed by its bytes, padded to a multiple of 8. The bytes
 * may wrap around. The consumer's position follows the data, on a cache line of its own.
 *
 * <p>Invariants: the header after the last record is zero. The producer clears it before it publishes a record, so the
 * consumer polls only the next header and never mistakes old bytes for one.
 *
 * <p>Threading: each side has its own object over the same zeroed memory, and uses it from one thread at a time.
 */
final class Ring {

    /** The space that a ring needs beyond its capacity. */
    static final int TRAILER_BYTES = 256;

    private static final int HEADER_BYTES = Long.BYTES;
    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final ByteBuffer memory;
    private final int capacity;
    private final int consumedOffset;

    /** The bytes that this side has written or read so far. */
    private long position;
    /** The consumer's position when the producer last looked. */
    private long consumed;
    /** The header that {@link #peek} found. */
    private long header;

    /** Wraps a direct buffer whose size is a power of two plus {@link #TRAILER_BYTES}. */
    Ring(ByteBuffer memory) {
        this.memory = memory;
        this.capacity = memory.capacity() - TRAILER_BYTES;
        this.consumedOffset = capacity + TRAILER_BYTES / 2;
    }

    /** Appends a record with a positive code. Returns false if it does not fit. */
    boolean tryWrite(int code, byte[] bytes, int offset, int length) {
        long end = position + size(length);
        if (end + HEADER_BYTES - consumed > capacity) {
            consumed = (long) LONGS.getAcquire(memory, consumedOffset);
            if (end + HEADER_BYTES - consumed > capacity) {
                return false;
            }
        }
        int start = index(position + HEADER_BYTES);
        int first = Math.min(length, capacity - start);
        memory.put(start, bytes, offset, first);
        if (first < length) {
            memory.put(0, bytes, offset + first, length - first);
        }
        LONGS.set(memory, index(end), 0L);
        LONGS.setRelease(memory, index(position), (long) code << Integer.SIZE | length);
        position = end;
        return true;
    }

    /** Returns whether there is a record, which {@link #code}, {@link #length} and {@link #take} then refer to. */
    boolean peek() {
        header = (long) LONGS.getAcquire(memory, index(position));
        return header != 0;
    }

    int code() {
        return (int) (header >>> Integer.SIZE);
    }

    /** The record's length, as the other process wrote it. Check it before calling {@link #take}. */
    int length() {
        return (int) header;
    }

    /** Copies the record's bytes, and frees its space. */
    void take(byte[] into, int offset) {
        int length = length();
        int start = index(position + HEADER_BYTES);
        int first = Math.min(length, capacity - start);
        memory.get(start, into, offset, first);
        if (first < length) {
            memory.get(0, into, offset + first, length - first);
        }
        position += size(length);
        LONGS.setRelease(memory, consumedOffset, position);
    }

    private int index(long at) {
        return (int) at & capacity - 1;
    }

    private static int size(int length) {
        return HEADER_BYTES + (length + HEADER_BYTES - 1 & -HEADER_BYTES);
    }
}
