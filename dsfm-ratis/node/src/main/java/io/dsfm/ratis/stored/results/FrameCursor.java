package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.support.disk.Reread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.Predicate;

/**
 * Walks through the valid {@linkplain Frame frames} of a result file. It decodes them only on request, so a scan costs
 * little more than the checksums.
 *
 * <p>Threading: one thread.
 */
final class FrameCursor {

    private static final int CHUNK_BYTES = 64 << 10;

    private final FileChannel in;
    private final long end;
    private final ByteBuffer scratch = ByteBuffer.allocate(BlockWriter.RECORD_BYTES_MAX);
    /** A part of the file. Its position is the end of the current frame. */
    private ByteBuffer chunk;

    private long nextOffset;
    private int frameBytes;
    private long lastSequence;
    private long lastIndex;

    /**
     * Starts before the frame at a file offset, which must begin with {@code sequence}.
     *
     * @param chunk a buffer from {@link #newChunk}
     * @param end the file offset at which to stop
     */
    FrameCursor(FileChannel in, ByteBuffer chunk, long offset, long sequence, long end) {
        this.in = in;
        this.chunk = chunk.clear().limit(0);
        this.nextOffset = offset;
        this.lastSequence = sequence - 1;
        this.end = end;
    }

    /** Covers a whole file, without what a running node appends from now on. */
    static FrameCursor of(FileChannel in, long firstSequence) throws IOException {
        return new FrameCursor(in, newChunk(), 0, firstSequence, in.size());
    }

    static ByteBuffer newChunk() {
        return ByteBuffer.allocate(CHUNK_BYTES);
    }

    /** Moves to the next frame, and returns false if there is none or it is invalid. */
    boolean next() throws IOException {
        if (tryNext()) {
            return true;
        }
        chunk.limit(chunk.position()); // read it again, because the caller may truncate or replace the file
        return tryNext();
    }

    private boolean tryNext() throws IOException {
        if (!load(Frame.HEADER_BYTES) || Frame.firstSequence(chunk, chunk.position()) != lastSequence + 1) {
            return false;
        }
        long sizeBytes = Frame.sizeBytes(chunk, chunk.position());
        if (!load(sizeBytes) || !Frame.isWhole(chunk, chunk.position())) {
            return false;
        }
        lastSequence += Frame.results(chunk, chunk.position());
        lastIndex = Frame.lastIndex(chunk, chunk.position());
        frameBytes = (int) sizeBytes;
        nextOffset += frameBytes;
        chunk.position(chunk.position() + frameBytes);
        return true;
    }

    /** Passes this frame's records from a sequence on to the reader, and returns false as soon as the reader does. */
    boolean read(long from, Predicate<byte[]> reader) {
        if (lastSequence < from) {
            return true;
        }
        int at = chunk.position() - frameBytes;
        if (Frame.isBlock(chunk, at)) {
            return block().read(from, reader);
        }
        byte[] record = new byte[frameBytes];
        chunk.get(at, record);
        return reader.test(record);
    }

    /** Opens the current frame, which must be a block. */
    BlockReader block() {
        return new BlockReader(chunk.slice(chunk.position() - frameBytes, frameBytes), scratch);
    }

    /** Returns up to {@code bytesMax} of what follows the last valid frame. */
    ByteBuffer rest(int bytesMax) throws IOException {
        load(Math.min(bytesMax, end - nextOffset));
        return chunk.slice();
    }

    /** Makes this many bytes remain in the chunk, and returns false if the file has fewer. */
    private boolean load(long bytes) throws IOException {
        if (chunk.remaining() < bytes && bytes <= end - nextOffset) {
            if (chunk.capacity() < bytes) {
                chunk = ByteBuffer.allocate((int) bytes);
            }
            chunk.clear().limit((int) Math.min(chunk.capacity(), end - nextOffset));
            Reread.fill(in, nextOffset, chunk);
        }
        return chunk.remaining() >= bytes;
    }

    /** Whether nothing follows the last valid frame. */
    boolean isAtEnd() {
        return nextOffset == end;
    }

    int frameBytes() {
        return frameBytes;
    }

    /** Returns the sequence with which the last valid frame ends. */
    long lastSequence() {
        return lastSequence;
    }

    /** Returns the log index of the result at {@link #lastSequence}. */
    long lastIndex() {
        return lastIndex;
    }
}
