package io.dsfm.service.runtime;

import java.util.List;

/**
 * The keys of the latest writes, each with the digest that the rows had before it. It tells a mirror which rows may have
 * changed since a state. A state is named by its digest, which is the same on every node, so any leader can answer.
 * The journal is a cache, and no part of the state.
 *
 * <p>It is a ring of words, which is read backwards. An entry is the key, padded to whole words, then a header with the
 * table's hash and the key's length, then the digest. A position counts all words since the journal was created.
 *
 * <p>Invariants: every write has an entry, including one that undoes another. The entries from any one to the end
 * therefore name every row in which that entry's state differs from the current one.
 *
 * <p>Threading: one thread at a time.
 */
final class WriteJournal {

    private static final int HEAP_FRACTION = 32;
    private static final long SIZE_MAX_BYTES = 128L << 20;

    /** Chunks are allocated as the ring first reaches them, so a service that writes little pays little. */
    private static final int CHUNK_WORDS = 4_096;

    private static final int TRAILER_WORDS = 2;
    private static final long LENGTH_MASK = (1 << 20) - 1;

    /** Names the layout for another version of this library. */
    private static final String FORMAT = "dsfm-journal/1";

    private long[][] chunks;
    private long end;
    /** The position before which this journal has no entries, even if the ring has room for them. */
    private long first;

    /** The chunk of the last written word. */
    private long[] chunk = {};

    WriteJournal() {
        this(Math.min(SIZE_MAX_BYTES, heapShareBytes() / HEAP_FRACTION));
    }

    /** {@code dsfm node} sets the property if several nodes share the heap. */
    private static long heapShareBytes() {
        return Runtime.getRuntime().maxMemory() / Math.max(1, Integer.getInteger("dsfm.hosted-nodes", 1));
    }

    WriteJournal(long sizeBytes) {
        this.chunks = new long[(int) Math.max(1, sizeBytes / Long.BYTES / CHUNK_WORDS)][];
    }

    /** Continues with the result of {@link #giveAway}. Starts empty for anything else. */
    static WriteJournal from(Object given) {
        WriteJournal journal = new WriteJournal();
        if (given instanceof List<?> parts && !parts.isEmpty() && FORMAT.equals(parts.get(0))) {
            journal.chunks = (long[][]) parts.get(1);
            journal.first = (Long) parts.get(2);
            journal.end = (Long) parts.get(3);
            journal.loadChunk();
        }
        return journal;
    }

    /** Passes the entries to another version, as JDK types. This journal continues without them. */
    Object giveAway() {
        Object given = List.of(FORMAT, chunks, first, end);
        chunks = new long[chunks.length][];
        first = end;
        loadChunk();
        return given;
    }

    void add(long digestBefore, TableSlot table, byte[] key) {
        for (int from = 0; from < key.length; from += Long.BYTES) {
            long word = 0;
            for (int i = Math.min(key.length, from + Long.BYTES) - 1; i >= from; i--) {
                word = word << Byte.SIZE | (key[i] & 0xff);
            }
            append(word);
        }
        append(tag(table.nameHash()) | key.length);
        append(digestBefore);
    }

    /** Returns the position after the newest entry. */
    long end() {
        return end;
    }

    /** Whether the entry that ends at this position is still complete. The methods below require that. */
    boolean hasEntry(long position) {
        long oldest = Math.max(first, end - (long) chunks.length * CHUNK_WORDS);
        return position <= end && position >= oldest + TRAILER_WORDS && start(position) >= oldest;
    }

    /** Returns the start of the entry that ends at this position, which is the end of the previous one. */
    long start(long position) {
        return position - TRAILER_WORDS - (keyLength(position) + Long.BYTES - 1) / Long.BYTES;
    }

    long digestBefore(long position) {
        return word(position - 1);
    }

    boolean isOfTable(long position, long nameHash) {
        return tag(word(position - TRAILER_WORDS)) == tag(nameHash);
    }

    byte[] key(long position) {
        long start = start(position);
        byte[] key = new byte[keyLength(position)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (word(start + i / Long.BYTES) >>> (i % Long.BYTES * Byte.SIZE));
        }
        return key;
    }

    private int keyLength(long position) {
        return (int) (word(position - TRAILER_WORDS) & LENGTH_MASK);
    }

    private static long tag(long word) {
        return word & ~LENGTH_MASK;
    }

    private void append(long word) {
        int offset = (int) (end & (CHUNK_WORDS - 1));
        if (offset == 0) {
            loadChunk();
        }
        chunk[offset] = word;
        end++;
    }

    private void loadChunk() {
        int number = chunkNumber(end);
        if (chunks[number] == null) {
            chunks[number] = new long[CHUNK_WORDS];
        }
        chunk = chunks[number];
    }

    private long word(long position) {
        return chunks[chunkNumber(position)][(int) (position % CHUNK_WORDS)];
    }

    private int chunkNumber(long position) {
        return (int) (position / CHUNK_WORDS % chunks.length);
    }
}
