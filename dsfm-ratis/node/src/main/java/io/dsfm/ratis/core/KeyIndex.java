package io.dsfm.ratis.core;

import io.dsfm.statemachine.Digest64;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds the record of an idempotency key, with under 6 bytes of heap per key. A new key rarely causes a read.
 *
 * <p>Consecutive records form a <em>block</em>, and consecutive blocks a <em>segment</em>. Each segment is a hash table with
 * linear probing, whose slots hold a 16-bit fingerprint and a block number. A lookup probes every segment, and scans the
 * blocks whose fingerprint matches. Segments are dropped whole and never rehashed, so no insertion takes long.
 *
 * <p>Threading: one thread.
 *
 * <p>Determinism: the layout differs between replicas, but the result of a lookup does not.
 */
final class KeyIndex {

    static final int BLOCK_BYTES = 8 << 10;

    private static final int BLOCK_MASK = 0xffff;
    private static final int SEGMENT_KEYS_MIN = 1 << 10;
    /** Just under 16 MiB of slots. */
    private static final int SEGMENT_KEYS_MAX = 3_140_000;

    private static final class Segment {
        private final int capacity;
        private final int[] slots;
        /** Block {@code n} spans from {@code bounds[n - 1]} to {@code bounds[n]}. Block 0 means an empty slot. */
        private long[] bounds;

        private int blocks = 1;
        private int keys;

        Segment(int capacity, long address) {
            this.capacity = capacity;
            slots = new int[capacity / 3 * 4]; // a load factor of 3/4
            bounds = new long[] {address, address};
        }

        void startBlock() {
            blocks++;
            if (blocks == bounds.length) {
                bounds = Arrays.copyOf(bounds, 2 * blocks);
            }
        }

        /** Scales the high half of the hash to the table, without a division. The low half has the fingerprint. */
        int firstSlot(long hash) {
            return (int) (((hash >>> 32) * slots.length) >>> 32);
        }

        int nextSlot(int slot) {
            return slot + 1 == slots.length ? 0 : slot + 1;
        }
    }

    private final ArrayDeque<Segment> segments = new ArrayDeque<>();
    private final UndoLog undo;
    private final KeyStorage storage;
    private long seed;

    KeyIndex(UndoLog undo, KeyStorage storage) {
        this.undo = undo;
        this.storage = storage;
    }

    /** Returns the first response for a key, ignoring the records below {@code oldestAddress}. */
    @Nullable
    Response find(RequestKey key, long oldestAddress, KeyCodec cursor) {
        long hash = hash(key);
        for (Segment segment : segments) {
            for (int slot = segment.firstSlot(hash); segment.slots[slot] != 0; slot = segment.nextSlot(slot)) {
                if (fingerprint(segment.slots[slot]) != fingerprint((int) hash)) {
                    continue;
                }
                int block = segment.slots[slot] & BLOCK_MASK;
                long from = Math.max(oldestAddress, segment.bounds[block - 1]);
                for (long at = from; at < segment.bounds[block]; at = cursor.nextAddress()) {
                    if (cursor.load(at).key().equals(key)) {
                        return cursor.decode().first();
                    }
                }
            }
        }
        return null;
    }

    /** Adds the record that follows the last one. {@code retainedKeys} sizes a new segment. */
    void add(RequestKey key, long address, long nextAddress, long retainedKeys) {
        Segment segment = segmentWithRoom(address, retainedKeys);
        long hash = hash(key);
        int slot = segment.firstSlot(hash);
        while (segment.slots[slot] != 0) {
            slot = segment.nextSlot(slot);
        }
        if (undo.isRecording()) {
            int filled = slot;
            int blocks = segment.blocks;
            undo.record(() -> {
                segment.slots[filled] = 0;
                segment.blocks = blocks;
                segment.bounds[blocks] = address;
                segment.keys--;
                if (segment.keys == 0) {
                    segments.removeLast();
                }
            });
        }
        if (address - segment.bounds[segment.blocks - 1] >= BLOCK_BYTES) {
            segment.startBlock();
        }
        segment.bounds[segment.blocks] = nextAddress;
        segment.slots[slot] = fingerprint((int) hash) | segment.blocks;
        segment.keys++;
    }

    private Segment segmentWithRoom(long address, long retainedKeys) {
        Segment last = segments.peekLast();
        if (last == null) {
            seed = storage.newSeed();
            segments.add(new Segment(SEGMENT_KEYS_MIN, address));
        } else if (last.keys == last.capacity || last.blocks == BLOCK_MASK) {
            int capacity = (int) Math.min(retainedKeys, Math.min(2 * last.keys, SEGMENT_KEYS_MAX));
            segments.add(new Segment(Math.max(SEGMENT_KEYS_MIN, capacity), address));
        }
        return segments.getLast();
    }

    /** Drops the segments below an address, to which no rollback may return. */
    void freeBelow(long address) {
        while (!segments.isEmpty() && segments.getFirst().bounds[segments.getFirst().blocks] <= address) {
            segments.removeFirst();
        }
    }

    private static int fingerprint(int slotOrHash) {
        return slotOrHash & ~BLOCK_MASK;
    }

    private long hash(RequestKey key) {
        return Digest64.append(Digest64.append(seed, key.high()), key.low());
    }
}
