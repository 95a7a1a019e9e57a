package io.dsfm.ratis.node.coordination;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * The reply to a founder's join poll, with the directory ids of all founders. The receiver can then vouch for the others
 * too, so that a new group does not depend on the node that bootstrapped it. Sent only if the poll asks for it.
 */
record FoundersMessage(JoinReplyMessage reply, Set<Long> founders) {

    /** The term in a join poll's watermark that asks for this message. Older nodes send 0 and ignore it. */
    static final long ACCEPTED = 1;

    /** The first byte, distinct from that of every other message. */
    private static final byte KIND = 55;

    private static final int HEAD_BYTES = 1 + JoinReplyMessage.BYTES;

    static boolean matches(byte[] body) {
        return body.length >= HEAD_BYTES && body[0] == KIND;
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + founders.size() * Long.BYTES);
        out.put(KIND).put(reply.encode());
        founders.forEach(out::putLong);
        return out.array();
    }

    static FoundersMessage decode(byte[] body) {
        Set<Long> founders = new HashSet<>();
        ByteBuffer in = ByteBuffer.wrap(body, HEAD_BYTES, body.length - HEAD_BYTES);
        while (in.remaining() >= Long.BYTES) {
            founders.add(in.getLong());
        }
        return new FoundersMessage(JoinReplyMessage.decode(Arrays.copyOfRange(body, 1, HEAD_BYTES)), founders);
    }
}
