package io.dsfm.ratis.network.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;

/**
 * The validated requests of one channel read. Their bytes occupy a pooled buffer until {@link #clear}, so an
 * idle connection holds none.
 *
 * <p>Threading: the connection's event loop.
 */
public final class Requests {

    private final ByteBufAllocator allocator;
    private final SubmitReader reader = new SubmitReader();
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
    private int size;
    private boolean hasKeys;

    // The run of adjacent requests that were added last, and whose bytes are not copied yet.
    private ByteBuf frame = Unpooled.EMPTY_BUFFER;
    private int runStart;
    private int runBytes;

    Requests(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /** Adds the reader's current request, and borrows its frame until {@link #copyBorrowed}. */
    void add(SubmitReader request) {
        if (runBytes == 0 || request.start() != runStart + runBytes) {
            startRun(request);
        }
        reader.add(request, bytes.writerIndex() + runBytes);
        runBytes += request.sizeBytes();
        size++;
        hasKeys |= request.hasKey();
    }

    /** Allocates in advance, so that a lack of memory cannot leave a request without its bytes. */
    private void startRun(SubmitReader first) {
        copyBorrowed();
        if (size == 0) {
            bytes = allocator.buffer(first.remainingBytes());
        } else {
            bytes.ensureWritable(first.remainingBytes());
        }
        frame = first.buffer();
        runStart = first.start();
    }

    /** Copies the bytes of the added requests out of their frame. Must be called at the end of each frame. */
    void copyBorrowed() {
        if (runBytes > 0) {
            bytes.writeBytes(frame, runStart, runBytes);
        }
        dropRun();
    }

    private void dropRun() {
        frame = Unpooled.EMPTY_BUFFER;
        runBytes = 0;
    }

    public int size() {
        return size;
    }

    /** The average size of a request, which is at least 1. */
    public double averageBytes() {
        return Math.max(1, (double) (bytes.writerIndex() + runBytes) / Math.max(1, size));
    }

    /** Whether any request {@linkplain SubmitReader#hasKey has an idempotency key}. */
    public boolean hasKeys() {
        return hasKeys;
    }

    /** Returns the only reader, positioned before the first request. */
    public SubmitReader rewind() {
        copyBorrowed();
        reader.rewind(bytes);
        return reader;
    }

    void clear() {
        dropRun();
        reader.clear();
        bytes.release();
        bytes = Unpooled.EMPTY_BUFFER;
        size = 0;
        hasKeys = false;
    }
}
