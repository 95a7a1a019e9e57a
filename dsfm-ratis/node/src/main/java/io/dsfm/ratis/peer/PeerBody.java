package io.dsfm.ratis.peer;

import java.nio.ByteBuffer;

/** A message that can be serialized straight into a network's buffer. */
public interface PeerBody {

    int sizeBytes();

    /** Serializes the message into a buffer that has exactly {@link #sizeBytes} remaining. */
    void writeTo(ByteBuffer target);

    default byte[] toArray() {
        byte[] bytes = new byte[sizeBytes()];
        writeTo(ByteBuffer.wrap(bytes));
        return bytes;
    }

    static PeerBody of(byte[] bytes) {
        return new PeerBody() {
            @Override
            public int sizeBytes() {
                return bytes.length;
            }

            @Override
            public void writeTo(ByteBuffer target) {
                target.put(bytes);
            }
        };
    }
}
