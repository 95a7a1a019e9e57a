package io.dsfm.sample.matching.ladder;

import org.jspecify.annotations.Nullable;

/** A sorted run of price levels: parallel arrays of ascending keys and level handles. */
final class Chunk {

    static final int CAPACITY = 128;

    final long[] keys = new long[CAPACITY];
    final int[] levels = new int[CAPACITY];
    int size;

    @Nullable
    Chunk nextFree;

    /** The position of the first key that is at least {@code key}, or {@link #size} if there is none. */
    int lowerBound(long key) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = low + high >>> 1;
            if (keys[middle] < key) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Adds a key that is not there yet; the chunk must have room. Like {@link #remove}, it searches from the end while it
     * shifts. Most changes are near the best price, where that is faster than a binary search and two array copies.
     */
    void insert(long key, int level) {
        int position = size;
        while (position > 0 && keys[position - 1] > key) {
            keys[position] = keys[position - 1];
            levels[position] = levels[position - 1];
            position--;
        }
        keys[position] = key;
        levels[position] = level;
        size++;
    }

    /** Removes a key, which must be there. */
    void remove(long key) {
        int position = size - 1;
        long movedKey = keys[position];
        int movedLevel = levels[position];
        while (position > 0 && movedKey > key) {
            position--;
            long replacedKey = keys[position];
            int replacedLevel = levels[position];
            keys[position] = movedKey;
            levels[position] = movedLevel;
            movedKey = replacedKey;
            movedLevel = replacedLevel;
        }
        if (movedKey != key) {
            throw new IllegalStateException("a level is not on the ladder: key=" + key);
        }
        size--;
    }

    /**
     * Appends the entries from {@code position} onwards to {@code other}, which must have room, and removes them here.
     */
    void moveTo(Chunk other, int position) {
        int moved = size - position;
        System.arraycopy(keys, position, other.keys, other.size, moved);
        System.arraycopy(levels, position, other.levels, other.size, moved);
        other.size += moved;
        size = position;
    }

    /** A free list of chunks. */
    static final class Pool {

        private @Nullable Chunk firstFree;

        Chunk take() {
            Chunk chunk = firstFree;
            if (chunk == null) {
                return new Chunk();
            }
            firstFree = chunk.nextFree;
            chunk.nextFree = null;
            return chunk;
        }

        void free(Chunk chunk) {
            chunk.size = 0;
            chunk.nextFree = firstFree;
            firstFree = chunk;
        }
    }
}
