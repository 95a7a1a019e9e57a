package io.dsfm.ratis.network.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;

/**
 * The validated requests of one channel read, still encoded. They occupy a pooled buffer until {@link #clear}, so an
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

    Requests(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    void add(SubmitReader request) {
        if (size == 0) {
            bytes = allocator.buffer(request.remainingBytes());
        }
        size++;
        hasKeys |= request.hasKey();
        request.copyTo(bytes);
    }

    public int size() {
        return size;
    }

    /** Whether any request {@linkplain SubmitReader#hasKey has an idempotency key}. */
    public boolean hasKeys() {
        return hasKeys;
    }

    /** Returns the only reader, positioned before the first request. */
    public SubmitReader rewind() {
        reader.wrap(bytes, 0, bytes.writerIndex());
        return reader;
    }

    void clear() {
        bytes.release();
        bytes = Unpooled.EMPTY_BUFFER;
        size = 0;
        hasKeys = false;
    }
}
