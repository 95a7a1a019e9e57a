package io.dsfm.ratis.application.host;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A link over a process's standard input and output. Each message is a 4-byte length, a type byte and the body; the
 * length counts the type and body. It is easy to implement in any language, but costs system calls per message.
 *
 * <p>Threading: see {@link Link}.
 */
final class PipeLink implements Link {

    /** Larger than any handshake, yet small enough that stray text on standard output is an invalid length. */
    private static final int HANDSHAKE_BYTES_MAX = 1 << 20;
    /** The buffer grows in steps, so that a bogus length cannot allocate much memory. */
    private static final int PART_BYTES = 64 << 10;

    private final DataInputStream in;
    private final DataOutputStream out;
    private int lengthMax = HANDSHAKE_BYTES_MAX;
    private volatile long waits;

    PipeLink(InputStream in, OutputStream out) {
        this.in = new DataInputStream(in);
        this.out = new DataOutputStream(new BufferedOutputStream(out));
    }

    /** Sets the maximum message length after the handshake. */
    PipeLink limit(int bytes) {
        lengthMax = bytes;
        return this;
    }

    /** No pipelining: pipe buffers are small, so both sides could block on a write. */
    @Override
    public int pipelinedBytesMax() {
        return -1;
    }

    @Override
    public boolean trySend(Message message) {
        return false;
    }

    @Override
    public void send(Message message) throws IOException {
        onWait();
        out.writeInt(message.length() + 1);
        out.writeByte(message.type().code);
        out.write(message.array(), 0, message.length());
        out.flush();
        onWait();
    }

    @Override
    public boolean tryReceive(Message into) {
        return false;
    }

    @Override
    public void receive(Message into) throws IOException {
        onWait();
        int length = in.readInt();
        if (length < 1 || length > lengthMax) {
            throw new IOException("invalid message length; did something else write to standard output? length="
                    + length + ", accepted: 1 to " + lengthMax);
        }
        MessageType type = MessageType.of(in.readUnsignedByte());
        into.begin(type);
        for (int left = length - 1; left > 0; left -= PART_BYTES) {
            int part = Math.min(left, PART_BYTES);
            int start = into.extend(part);
            in.readFully(into.array(), start, part);
        }
        into.received(type);
        onWait();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    private void onWait() {
        waits++;
    }

    @Override
    public long waits() {
        return waits;
    }
}
