package io.dsfm.ratis.core.base.key;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A sequence of bytes that grows at the end and is freed from the front. Full chunks go to a {@link KeyStorage}. A byte's
 * address is the number of bytes before it.
 *
 * <p>Threading: one thread. Another thread may read and release a {@link #view}.
 *
 * <p>Invariants: no byte of a chunk is overwritten or freed while a view is open, so a view never changes.
 */
final class ByteLog {

    private final KeyStorage storage;
    private final int chunkBytes;
    private final List<KeyStorage.Chunk> chunks = new ArrayList<>();
    /** The bytes after the last full chunk. */
    private byte[] tail = new byte[0];
    /** The number of chunks that were freed. */
    private long freed;

    private long end;
    private int views;
    private final List<Runnable> afterViews = new ArrayList<>();

    ByteLog(KeyStorage storage) {
        this.storage = storage;
        chunkBytes = storage.chunkBytes();
    }

    /** Returns the current bytes for reading, until {@link #onViewReleased}. Copies one reference per chunk. */
    synchronized ByteLog view() {
        ByteLog view = new ByteLog(storage);
        view.chunks.addAll(chunks);
        view.tail = tail;
        view.freed = freed;
        view.end = end;
        views++;
        return view;
    }

    synchronized void onViewReleased() {
        views--;
        if (views == 0) {
            afterViews.forEach(Runnable::run);
            afterViews.clear();
        }
    }

    private synchronized void runAfterViews(Runnable action) {
        if (views == 0) {
            action.run();
        } else {
            afterViews.add(action);
        }
    }

    /** Returns the address of the next byte. */
    long end() {
        return end;
    }

    void append(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            if (offsetOf(end) == 0) {
                tail = new byte[chunkBytes];
            }
            int part = Math.min(length - done, chunkBytes - offsetOf(end));
            System.arraycopy(bytes, offset + done, tail, offsetOf(end), part);
            done += part;
            end += part;
            if (offsetOf(end) == 0) {
                chunks.add(storage.store(tail));
            }
        }
    }

    /** Copies the bytes at an address to the start of the array. */
    void read(long address, byte[] target, int length) {
        for (int done = 0; done < length; ) {
            long at = address + done;
            int part = Math.min(length - done, chunkBytes - offsetOf(at));
            if (chunkOf(at) == chunks.size()) {
                System.arraycopy(tail, offsetOf(at), target, done, part);
            } else {
                chunks.get(chunkOf(at)).read(offsetOf(at), target, done, part);
            }
            done += part;
        }
    }

    /** Drops the bytes from an address on. The new tail is a copy, because a view may still read the old one. */
    void truncate(long address) {
        if (address < end) {
            byte[] kept = new byte[chunkBytes];
            read(address - offsetOf(address), kept, offsetOf(address));
            free(chunks.subList(chunkOf(address), chunks.size()));
            tail = kept;
            end = address;
        }
    }

    /** Frees the chunks that lie entirely below an address. */
    void freeBelow(long address) {
        int count = chunkOf(address);
        if (count > 0) {
            free(chunks.subList(0, count));
            freed += count;
        }
    }

    /** Overwrites all bytes below an address, which are never read again. The tail may yet be stored. */
    void eraseBelow(long address) {
        freeBelow(address);
        byte[] last = tail;
        KeyStorage.Chunk first = chunks.isEmpty() ? null : chunks.get(0);
        if (first == null) {
            runAfterViews(() -> Arrays.fill(last, 0, offsetOf(address), (byte) 0));
        } else {
            runAfterViews(() -> first.erase(offsetOf(address)));
        }
        runAfterViews(storage::eraseFreed);
    }

    private void free(List<KeyStorage.Chunk> range) {
        range.forEach(chunk -> runAfterViews(chunk::free));
        range.clear();
    }

    void close() {
        runAfterViews(storage::close);
    }

    /**
     * Writes a view from an address on. The whole chunks stay in the storage. The partial ones at both ends are copied,
     * because the first may be erased, and the last is not stored yet.
     */
    void writeShared(long from, KeyFiles files, DataOutputStream out) throws IOException {
        long headEnd = Math.min(end, from + offsetOf(chunkBytes - offsetOf(from)));
        long tailStart = Math.max(headEnd, end - offsetOf(end));
        out.writeLong(from);
        files.writeChunks(storage, chunks.subList(chunkOf(headEnd), chunkOf(tailStart)), out);
        writeCopy(from, headEnd, out);
        writeCopy(tailStart, end, out);
    }

    private void writeCopy(long from, long to, DataOutputStream out) throws IOException {
        byte[] bytes = new byte[(int) (to - from)];
        read(from, bytes, bytes.length);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** Continues a log that has never had a byte with the output of {@link #writeShared}, at the same addresses. */
    void readShared(KeyFiles files, DataInputStream in) throws IOException {
        long from = in.readLong();
        List<KeyStorage.Chunk> whole = files.readChunks(storage, in);
        freed = from / chunkBytes;
        end = from;
        tail = new byte[chunkBytes];
        appendCopy(in);
        chunks.addAll(whole);
        end += (long) whole.size() * chunkBytes;
        appendCopy(in);
    }

    private void appendCopy(DataInputStream in) throws IOException {
        byte[] bytes = in.readNBytes(in.readInt());
        append(bytes, 0, bytes.length);
    }

    private int chunkOf(long address) {
        return (int) (address / chunkBytes - freed);
    }

    private int offsetOf(long address) {
        return (int) (address % chunkBytes);
    }
}
