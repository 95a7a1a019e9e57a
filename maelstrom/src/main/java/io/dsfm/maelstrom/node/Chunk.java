package io.dsfm.maelstrom.node;

import java.nio.ByteBuffer;

/**
 * A segment of a tunnelled connection. The big-endian encoding is flags (1 byte), stream (8), number (8) and payload.
 *
 * @param isFromEntrance true from client to node, false from node to client
 * @param stream the connection id, higher than any id from an earlier process of the client's node
 * @param number the sequence number in this direction, from 0
 * @param bytes the payload, which must not be modified
 */
record Chunk(boolean isFromEntrance, boolean isLast, long stream, long number, byte[] bytes) {

    private static final int HEAD_BYTES = 17;
    private static final int FROM_ENTRANCE = 1;
    private static final int LAST = 2;

    byte[] encode() {
        ByteBuffer encoded = ByteBuffer.allocate(HEAD_BYTES + bytes.length);
        encoded.put((byte) ((isFromEntrance ? FROM_ENTRANCE : 0) | (isLast ? LAST : 0)));
        return encoded.putLong(stream).putLong(number).put(bytes).array();
    }

    static Chunk decode(byte[] encoded) {
        if (encoded.length < HEAD_BYTES) {
            throw new IllegalArgumentException("chunk too short: sizeBytes=" + encoded.length);
        }
        ByteBuffer buffer = ByteBuffer.wrap(encoded);
        int flags = buffer.get();
        long stream = buffer.getLong();
        long number = buffer.getLong();
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return new Chunk((flags & FROM_ENTRANCE) != 0, (flags & LAST) != 0, stream, number, bytes);
    }
}
