package io.dsfm.ratis.core.base.key;

import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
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

    /** How many slots are written or read at a time. */
    private static final int PAGE_SLOTS = 16 << 10;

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

        Segment copy() {
            Segment copy = new Segment(capacity, 0);
            System.arraycopy(slots, 0, copy.slots, 0, slots.length);
            copy.bounds = bounds.clone();
            copy.blocks = blocks;
            copy.keys = keys;
            return copy;
        }

        void writeTo(DataOutputStream out) throws IOException {
            out.writeInt(capacity);
            out.writeInt(keys);
            out.writeInt(blocks);
            for (int block = 0; block <= blocks; block++) {
                out.writeLong(bounds[block]);
            }
            ByteBuffer page = ByteBuffer.allocate(PAGE_SLOTS * Integer.BYTES);
            for (int slot = 0; slot < slots.length; slot += PAGE_SLOTS) {
                int count = Math.min(PAGE_SLOTS, slots.length - slot);
                page.asIntBuffer().put(slots, slot, count);
                out.write(page.array(), 0, count * Integer.BYTES);
            }
        }

        static Segment readFrom(DataInputStream in) throws IOException {
            Segment segment = new Segment(in.readInt(), 0);
            segment.keys = in.readInt();
            segment.blocks = in.readInt();
            segment.bounds = new long[segment.blocks + 1];
            for (int block = 0; block <= segment.blocks; block++) {
                segment.bounds[block] = in.readLong();
            }
            ByteBuffer page = ByteBuffer.allocate(PAGE_SLOTS * Integer.BYTES);
            for (int slot = 0; slot < segment.slots.length; slot += PAGE_SLOTS) {
                int count = Math.min(PAGE_SLOTS, segment.slots.length - slot);
                in.readFully(page.array(), 0, count * Integer.BYTES);
                page.asIntBuffer().get(segment.slots, slot, count);
            }
            return segment;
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

    /**
     * Returns the current index for a local snapshot. Only the last segment is copied. The others change only in a
     * rollback, after which the snapshot is not published.
     */
    Frozen freeze() {
        Map<String, Segment> named = new LinkedHashMap<>();
        for (Segment segment : segments) {
            // Under one seed, all segments for the same records find the same keys.
            String name = Long.toHexString(seed) + "-" + segment.bounds[0] + "-" + segment.bounds[segment.blocks];
            named.put(name, segment == segments.getLast() ? segment.copy() : segment);
        }
        return new Frozen(seed, named);
    }

    /** The segments at one moment, oldest first, which another thread may write. */
    static final class Frozen {

        private final long seed;
        private final Map<String, Segment> segments;

        private Frozen(long seed, Map<String, Segment> segments) {
            this.seed = seed;
            this.segments = segments;
        }

        void writeTo(KeyFiles files, DataOutputStream out) throws IOException {
            out.writeLong(seed);
            out.writeInt(segments.size());
            for (Map.Entry<String, Segment> segment : segments.entrySet()) {
                out.writeUTF(segment.getKey());
                files.writePart(segment.getKey(), segment.getValue()::writeTo);
            }
        }
    }

    /** Fills an empty index with the output of {@link Frozen#writeTo}. */
    void readFrom(KeyFiles files, DataInputStream in) throws IOException {
        seed = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            files.readPart(in.readUTF(), part -> segments.add(Segment.readFrom(part)));
        }
    }

    private static int fingerprint(int slotOrHash) {
        return slotOrHash & ~BLOCK_MASK;
    }

    private long hash(RequestKey key) {
        return Digest64.append(Digest64.append(seed, key.high()), key.low());
    }
}
