package io.dsfm.ratis.node.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** A query and its caller, who is empty if anonymous. */
public record CallerQuery(String caller, byte[] query) {

    /** Returns the form in which it passes through Raft's read path. That form never leaves the node. */
    public byte[] encode() {
        byte[] name = caller.getBytes(UTF_8);
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + name.length + query.length);
        return out.putInt(name.length).put(name).put(query).array();
    }

    public static CallerQuery decode(byte[] bytes) {
        int length = ByteBuffer.wrap(bytes).getInt();
        return new CallerQuery(
                new String(bytes, Integer.BYTES, length, UTF_8),
                Arrays.copyOfRange(bytes, Integer.BYTES + length, bytes.length));
    }
}
