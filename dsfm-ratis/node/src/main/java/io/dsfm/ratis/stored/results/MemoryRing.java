package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.stream.ResultCodec;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The newest result records, bounded in count and bytes. Small records are packed into shared blocks, because they live
 * long enough for the garbage collector to copy them and its pause time grows with the number of objects.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariants: holds the sequences {@code first} to {@code last}, inclusive, each in the slot {@code sequence %
 * capacity}; empty if {@code first > last}. An emptied shared block is reused, so that the old generation does not
 * fill with garbage.
 */
final class MemoryRing {

    static final int BLOCK_BYTES = 32 << 10;
    /** A larger record gets its own block, which limits the waste in shared blocks. */
    static final int SHARED_BYTES_MAX = BLOCK_BYTES / 16;

    private static final int FIRST_CAPACITY = 1 << 10;

    private final int resultsMax;
    private final long bytesMax;

    /** Per slot: the record's block, offset and length. */
    private byte[] @Nullable [] blocks = new byte[FIRST_CAPACITY][];

    private int[] offsets = new int[FIRST_CAPACITY];
    private int[] lengths = new int[FIRST_CAPACITY];

    /** The block for small records, which is free from {@code filled} on. */
    private byte[] shared = new byte[0];

    private int filled;
    /** The earlier shared blocks, oldest first. */
    private final ArrayDeque<Full> full = new ArrayDeque<>();
    /** The shared block that was emptied last, until it is reused. */
    private byte @Nullable [] spare;

    private long first = 1;
    private long last;
    private long bytes;

    /** A shared block that holds no record above {@code lastSequence}. */
    private record Full(byte[] block, long lastSequence) {}

    MemoryRing(int resultsMax, long bytesMax) {
        this.resultsMax = resultsMax;
        this.bytesMax = bytesMax;
    }

    /** Clears the ring, so that the next record is {@code sequence + 1}. */
    void restart(long sequence) {
        for (long held = first; held <= last; held++) {
            blocks[slot(held)] = null;
        }
        full.clear();
        first = sequence + 1;
        last = sequence;
        bytes = 0;
    }

    /**
     * Appends the record in the first {@code length} bytes of the array. The caller may reuse the array only if the
     * record does not fill it.
     */
    void append(byte[] record, int length) {
        long count = last - first + 1;
        if (count == blocks.length) {
            if (count < resultsMax) {
                grow();
            } else {
                dropFirst();
            }
        }
        last++;
        put(slot(last), record, length);
        bytes += length;
        while (first < last && (bytes > bytesMax || last - first + 1 > resultsMax)) {
            dropFirst();
        }
    }

    private void put(int slot, byte[] record, int length) {
        lengths[slot] = length;
        if (length > SHARED_BYTES_MAX) {
            blocks[slot] = length == record.length ? record : Arrays.copyOf(record, length);
            offsets[slot] = 0;
            return;
        }
        if (length > shared.length - filled) {
            nextBlock();
        }
        System.arraycopy(record, 0, shared, filled, length);
        blocks[slot] = shared;
        offsets[slot] = filled;
        filled += length;
    }

    private void nextBlock() {
        if (shared.length > 0) {
            full.add(new Full(shared, last - 1));
        }
        dropEmptiedBlocks();
        shared = spare == null ? new byte[BLOCK_BYTES] : spare;
        spare = null;
        filled = 0;
    }

    private void dropEmptiedBlocks() {
        while (!full.isEmpty() && full.getFirst().lastSequence < first) {
            spare = full.removeFirst().block;
        }
    }

    private void grow() {
        int before = blocks.length;
        byte[] @Nullable [] held = blocks;
        blocks = new byte[2 * before][];
        offsets = twice(offsets);
        lengths = twice(lengths);
        for (long sequence = first; sequence <= last; sequence++) {
            blocks[slot(sequence)] = held[(int) (sequence & before - 1)];
        }
    }

    /** Duplicates the slots into the new half, so that each sequence finds its value in either half. */
    private static int[] twice(int[] values) {
        int[] both = Arrays.copyOf(values, 2 * values.length);
        System.arraycopy(values, 0, both, values.length, values.length);
        return both;
    }

    /** Drops the records after {@code sequence}. */
    void truncate(long sequence) {
        if (sequence < first) {
            restart(sequence);
        }
        for (; last > sequence; last--) {
            bytes -= lengths[slot(last)];
            blocks[slot(last)] = null;
        }
    }

    void dropFirst() {
        bytes -= lengths[slot(first)];
        blocks[slot(first)] = null;
        first++;
        dropEmptiedBlocks();
    }

    private int slot(long sequence) {
        return (int) (sequence & blocks.length - 1);
    }

    /** Returns the record with this sequence, or null. */
    byte @Nullable [] find(long sequence) {
        if (sequence < first || sequence > last) {
            return null;
        }
        int slot = slot(sequence);
        byte[] block = Objects.requireNonNull(blocks[slot]);
        return lengths[slot] > SHARED_BYTES_MAX
                ? block
                : Arrays.copyOfRange(block, offsets[slot], offsets[slot] + lengths[slot]);
    }

    long firstNanos() {
        return first > last ? Long.MAX_VALUE : ResultCodec.timestampNanos(find(first));
    }

    int fullBlocks() {
        return full.size();
    }

    /** Returns the lowest sequence, or {@code last + 1} if the ring is empty. */
    long first() {
        return first;
    }
}
