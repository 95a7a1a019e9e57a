package io.dsfm.ratis.network.peer;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The first frame of a connection between two nodes, for a relay that must know who is calling.
 *
 * @param bytes the whole frame, to pass on
 */
public record Greeting(String sender, byte[] bytes) {

    /** Reads the frame, and nothing after it. */
    public static Greeting read(InputStream connection) throws IOException {
        DataInputStream in = new DataInputStream(connection);
        int length = in.readInt();
        if (length < Frame.HEADER_BYTES || length > Frame.HELLO_LENGTH_MAX) {
            throw new IOException("not the first frame of a node: length=" + length);
        }
        byte[] frame =
                ByteBuffer.allocate(Integer.BYTES + length).putInt(length).array();
        in.readFully(frame, Integer.BYTES, length);
        byte[] body = Arrays.copyOfRange(frame, Integer.BYTES + Frame.HEADER_BYTES, frame.length);
        return new Greeting(Hello.decode(body).from(), frame);
    }
}
