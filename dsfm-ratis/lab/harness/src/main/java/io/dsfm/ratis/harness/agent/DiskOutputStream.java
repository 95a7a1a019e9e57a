package io.dsfm.ratis.harness.agent;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Writes through {@link SyncJournal#write}, so that an injected full disk also affects streams. */
final class DiskOutputStream extends OutputStream {

    private final FileChannel channel;

    DiskOutputStream(FileChannel channel) {
        this.channel = channel;
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length);
        while (rest.hasRemaining()) {
            SyncJournal.write(channel, rest);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
