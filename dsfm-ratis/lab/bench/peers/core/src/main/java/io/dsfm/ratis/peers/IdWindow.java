package io.dsfm.ratis.peers;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * A state that pauses without any garbage: the last four million ids, in a hash table with open addressing that detects duplicates.
 * An id that expires leaves a tombstone. Once those fill a share of the slots, the table is rebuilt within one request. That share
 * does not affect any result.
 *
 * <p>Threading: one thread at a time.
 */
final class IdWindow {

    static final int IDS = 1 << 22;
    static final int SNAPSHOT_BYTES = IDS * Long.BYTES;

    private static final int IDS_PER_REQUEST = 640;
    private static final int SLOTS = 2 * IDS;
    private static final long EMPTY = 0;
    private static final long TOMBSTONE = -1;

    /** The ids in order of arrival, with the oldest at {@code next}. */
    private final long[] ring = new long[IDS];

    private final long[] table = new long[SLOTS];
    private final int tombstonesMax;
    private int next;
    private int tombstones;

    /** Creates a full window. */
    IdWindow(int tombstonePercent) {
        tombstonesMax = SLOTS / 100 * tombstonePercent;
        SplittableRandom random = new SplittableRandom(0);
        Arrays.setAll(ring, i -> id(random));
        rebuild();
    }

    private static long id(SplittableRandom random) {
        return random.nextLong() >>> 1 | 1L << 62;
    }

    /** Adds the ids that follow from the seed, unless they are duplicates. Returns the sum of the ids that have expired. */
    long add(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        long expired = 0;
        for (int i = 0; i < IDS_PER_REQUEST; i++) {
            long id = id(random);
            int slot = find(id);
            if (table[slot] == EMPTY) {
                table[slot] = id;
                table[find(ring[next])] = TOMBSTONE;
                tombstones++;
                expired += ring[next];
                ring[next] = id;
                next = (next + 1) % IDS;
            }
        }
        if (tombstones > tombstonesMax) {
            rebuild();
        }
        return expired;
    }

    /** Returns the id's slot, or the empty one in which it belongs. */
    private int find(long id) {
        int slot = (int) (id % SLOTS);
        while (table[slot] != id && table[slot] != EMPTY) {
            slot = (slot + 1) % SLOTS;
        }
        return slot;
    }

    private void rebuild() {
        Arrays.fill(table, EMPTY);
        for (long id : ring) {
            table[find(id)] = id;
        }
        tombstones = 0;
    }

    /** Returns the ids, oldest first. */
    byte[] snapshot() {
        ByteBuffer bytes = ByteBuffer.allocate(SNAPSHOT_BYTES);
        bytes.asLongBuffer().put(ring, next, IDS - next).put(ring, 0, next);
        return bytes.array();
    }

    void restore(byte[] snapshot) {
        ByteBuffer.wrap(snapshot).asLongBuffer().get(ring);
        next = 0;
        rebuild();
    }
}
