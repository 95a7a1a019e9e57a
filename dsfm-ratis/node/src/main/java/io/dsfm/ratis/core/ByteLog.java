package io.dsfm.ratis.core;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * An append-only sequence of bytes in fixed-size chunks, which are freed from the front. A byte's address is the number
 * of bytes appended before it.
 *
 * <p>Threading: one thread. Another thread may read a {@link #copy}.
 *
 * <p>Invariants: no byte of a chunk is written twice, and the array of chunks is replaced rather than modified, so a
 * copy takes constant time and never changes.
 */
final class ByteLog {

    private static final int CHUNK_SHIFT = 16;
    /** Small enough for the garbage collector to treat a chunk as an ordinary object. */
    private static final int CHUNK_BYTES = 1 << CHUNK_SHIFT;

    private byte[][] chunks = new byte[0][];
    /** The number of chunks that were freed. */
    private long freed;

    private long end;
    /** Whether another log may have written to the rest of the last chunk. */
    private boolean isShared;

    /** Returns an independent log with the same bytes. */
    ByteLog copy() {
        ByteLog copy = new ByteLog();
        copy.chunks = chunks;
        copy.freed = freed;
        copy.end = end;
        copy.isShared = true;
        return copy;
    }

    /** Returns the address of the next byte. */
    long end() {
        return end;
    }

    void append(byte[] bytes, int offset, int length) {
        if (isShared && offsetOf(end) > 0) {
            chunks = chunks.clone();
            chunks[chunks.length - 1] = chunkOf(end).clone();
        }
        isShared = false;
        for (int done = 0; done < length; ) {
            if (offsetOf(end) == 0) {
                chunks = Arrays.copyOf(chunks, chunks.length + 1);
                chunks[chunks.length - 1] = new byte[CHUNK_BYTES];
            }
            int part = Math.min(length - done, CHUNK_BYTES - offsetOf(end));
            System.arraycopy(bytes, offset + done, chunkOf(end), offsetOf(end), part);
            done += part;
            end += part;
        }
    }

    /** Fills the array with the bytes at an address. */
    void read(long address, byte[] target) {
        for (int done = 0; done < target.length; ) {
            long at = address + done;
            int part = Math.min(target.length - done, CHUNK_BYTES - offsetOf(at));
            System.arraycopy(chunkOf(at), offsetOf(at), target, done, part);
            done += part;
        }
    }

    /** Writes the bytes from {@code from} up to but excluding {@code to}. */
    void writeTo(OutputStream out, long from, long to) throws IOException {
        for (long at = from; at < to; ) {
            int part = (int) Math.min(to - at, CHUNK_BYTES - offsetOf(at));
            out.write(chunkOf(at), offsetOf(at), part);
            at += part;
        }
    }

    /** Frees the chunks that lie entirely below an address. */
    void freeBelow(long address) {
        int count = (int) ((address >>> CHUNK_SHIFT) - freed);
        if (count > 0) {
            chunks = Arrays.copyOfRange(chunks, count, chunks.length);
            freed += count;
        }
    }

    private byte[] chunkOf(long address) {
        return chunks[(int) ((address >>> CHUNK_SHIFT) - freed)];
    }

    private static int offsetOf(long address) {
        return (int) address & (CHUNK_BYTES - 1);
    }
}
