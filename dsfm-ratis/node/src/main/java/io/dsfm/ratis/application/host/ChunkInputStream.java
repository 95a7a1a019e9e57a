package io.dsfm.ratis.application.host;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot that the other side of a link sends in chunks. If the sender fails, the stream ends early and
 * {@link #failure} returns the reason.
 *
 * <p>Threading: the link's thread.
 */
final class ChunkInputStream extends InputStream {

    private final Link link;
    private final Message message;
    private boolean isAtEnd;
    private @Nullable String failure;

    /** Creates a stream that receives each chunk into {@code message}. */
    ChunkInputStream(Link link, Message message) {
        this.link = link;
        this.message = message;
        message.begin(MessageType.PIECE).received(MessageType.PIECE);
    }

    @Override
    public int read() throws IOException {
        return isExhausted() ? -1 : message.body().get() & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (isExhausted()) {
            return -1;
        }
        int count = Math.min(length, message.body().remaining());
        message.body().get(bytes, offset, count);
        return count;
    }

    /** Returns why the sender aborted the snapshot, or null if it did not. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Discards the rest of the snapshot, so that the link can be used again. */
    void drain() throws IOException {
        while (!isExhausted()) {
            message.body().position(message.body().limit());
        }
    }

    private boolean isExhausted() throws IOException {
        while (!isAtEnd && !message.body().hasRemaining()) {
            link.receive(message);
            switch (message.type()) {
                case PIECE, END -> {}
                case FAILED -> failure = message.readText();
                default -> throw new IOException("unexpected message in a snapshot: type=" + message.type());
            }
            isAtEnd = message.type() != MessageType.PIECE;
        }
        return isAtEnd;
    }
}
