package io.dsfm.ratis.application.host;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Sends a snapshot over a link in chunks. Wrap it in a buffer of {@link #BYTES}, and send {@link MessageType#END}
 * afterwards.
 *
 * <p>Threading: the link's thread.
 */
final class ChunkOutputStream extends OutputStream {

    static final int BYTES = 32 << 10;

    private final Link link;
    private final Message message = new Message();

    ChunkOutputStream(Link link) {
        this.link = link;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; done += BYTES) {
            int chunk = Math.min(BYTES, length - done);
            link.send(message.begin(MessageType.PIECE).put(bytes, offset + done, chunk));
        }
    }
}
