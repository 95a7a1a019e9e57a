package io.dsfm.ratis.peers.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.logbuffer.FragmentHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** A snapshot as a stream of bytes, in messages that are short enough to need no reassembly. */
final class SnapshotStreams {

    private SnapshotStreams() {}

    /** Writes to the publication that the archive records. */
    static final class Out extends OutputStream {
        private final ExclusivePublication publication;
        private final IdleStrategy idle;
        private final UnsafeBuffer message = new UnsafeBuffer();

        Out(ExclusivePublication publication, IdleStrategy idle) {
            this.publication = publication;
            this.idle = idle;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            message.wrap(bytes, offset, length);
            int sent = 0;
            while (sent < length) {
                int size = Math.min(length - sent, publication.maxPayloadLength());
                long result = publication.offer(message, sent, size);
                if (result > 0) {
                    sent += size;
                } else if (result != Publication.BACK_PRESSURED && result != Publication.ADMIN_ACTION) {
                    throw new IOException("cannot write the snapshot: " + Publication.errorString(result));
                }
                idle.idle(result > 0 ? 1 : 0);
            }
        }
    }

    /** Reads from the image that the archive replays. */
    static final class In extends InputStream {
        private final Image image;
        private final IdleStrategy idle;
        private final byte[] message;
        private final FragmentHandler copy;
        private int position;
        private int limit;

        In(Image image, IdleStrategy idle) {
            this.image = image;
            this.idle = idle;
            this.message = new byte[image.mtuLength()];
            this.copy = (buffer, offset, length, header) -> {
                buffer.getBytes(offset, message, 0, length);
                position = 0;
                limit = length;
            };
        }

        @Override
        public int read() {
            return awaitBytes() ? message[position++] & 0xff : -1;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) {
            if (!awaitBytes()) {
                return -1;
            }
            int size = Math.min(length, limit - position);
            System.arraycopy(message, position, bytes, offset, size);
            position += size;
            return size;
        }

        private boolean awaitBytes() {
            while (position == limit) {
                if (image.isEndOfStream() || image.isClosed()) {
                    return false;
                }
                idle.idle(image.poll(copy, 1));
            }
            return true;
        }
    }
}
