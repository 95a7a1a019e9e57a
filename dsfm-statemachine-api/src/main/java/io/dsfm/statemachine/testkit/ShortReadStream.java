package io.dsfm.statemachine.testkit;

import java.io.IOException;
import java.io.InputStream;

/**
 * A stream with short reads, as a file or socket may have. It does not extend {@link java.io.ByteArrayInputStream},
 * whose {@code readNBytes} assumes that {@code read} returns everything.
 */
final class ShortReadStream extends InputStream {

    private static final int LARGEST_PIECE = 4096;

    private final byte[] bytes;
    private int at;
    private int piece = 1;

    ShortReadStream(byte[] bytes) {
        this.bytes = bytes;
    }

    int unread() {
        return bytes.length - at;
    }

    @Override
    public int read() {
        return at < bytes.length ? bytes[at++] & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (length == 0) {
            return 0;
        }
        if (at == bytes.length) {
            return -1;
        }
        piece = piece >= LARGEST_PIECE ? 3 : piece * 2 + 1;
        int read = Math.min(Math.min(length, piece), unread());
        System.arraycopy(bytes, at, target, offset, read);
        at += read;
        return read;
    }

    @Override
    public int available() {
        return Math.min(1, unread());
    }

    @Override
    public void close() throws IOException {
        throw new IOException("a state machine must not close the snapshot stream");
    }
}
