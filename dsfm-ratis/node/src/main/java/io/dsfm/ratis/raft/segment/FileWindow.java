package io.dsfm.ratis.raft.segment;

import io.dsfm.ratis.support.disk.Reread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * A sliding read buffer over a file.
 *
 * <p>Threading: one thread.
 */
final class FileWindow {

    /** Returned for a position past the end of the file. */
    static final int EOF = -1;

    private static final int BYTES_MIN = 1 << 18;

    private final FileChannel channel;
    private ByteBuffer buffer = ByteBuffer.allocate(BYTES_MIN);
    /** The file position of the window's start, inclusive. */
    private long start;
    /** The file position of the window's end, exclusive. */
    private long end;

    FileWindow(FileChannel channel) {
        this.channel = channel;
    }

    /** Discards the buffer, so that the next read sees the file's current content. */
    void invalidate() {
        end = start;
    }

    /** Returns the unsigned byte at a position, or {@link #EOF}. */
    int at(long position) throws IOException {
        return position >= start && position < end || move(position, 1)
                ? buffer.get((int) (position - start)) & 0xff
                : EOF;
    }

    /** Returns a copy of a range, or null if it extends past the end of the file. */
    byte @Nullable [] bytes(long position, int length) throws IOException {
        if ((position < start || position + length > end) && !move(position, length)) {
            return null;
        }
        byte[] bytes = new byte[length];
        buffer.get((int) (position - start), bytes);
        return bytes;
    }

    boolean isZeroFrom(long position) throws IOException {
        long at = position;
        while (at(at) == 0) {
            at++;
        }
        return at(at) == EOF;
    }

    private boolean move(long position, int length) throws IOException {
        if (buffer.capacity() < length) {
            buffer = ByteBuffer.allocate(length);
        }
        start = position;
        end = position;
        end += Reread.fill(channel, position, buffer.clear()).limit();
        return end - start >= length;
    }
}
