package io.dsfm.ratis.node.group.election;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;

/**
 * The requests of {@link LeaderReturn}. Their replies are empty. Older nodes reject them as unsupported, and bytes after
 * the known fields are ignored.
 */
public sealed interface PriorityMessage
        // Explicit, because Javadoc would list them in an order that depends on the file system.
        permits PriorityMessage.Offer, PriorityMessage.Hold {

    /** The first byte, which tells these requests from the others between nodes. */
    byte KIND = 21;

    byte OFFER = 1;
    byte HOLD = 2;

    byte[] encode();

    /**
     * From a voter with a priority to all other voters, periodically.
     *
     * @param healthyNanos how long the sender has been able to lead without interruption, or {@link #UNHEALTHY}
     * @param reached the voters that have recently answered the sender's offers
     */
    record Offer(int priority, long healthyNanos, Set<String> reached) implements PriorityMessage {

        static final long UNHEALTHY = -1;

        public boolean isHealthy() {
            return healthyNanos != UNHEALTHY;
        }

        @Override
        public byte[] encode() {
            int idBytes = reached.stream().mapToInt(node -> 1 + node.length()).sum();
            ByteBuffer out = ByteBuffer.allocate(3 + Integer.BYTES + Long.BYTES + idBytes);
            out.put(KIND).put(OFFER).putInt(priority).putLong(healthyNanos).put((byte) reached.size());
            reached.forEach(node -> out.put((byte) node.length()).put(node.getBytes(StandardCharsets.US_ASCII)));
            return out.array();
        }

        private static Offer decode(ByteBuffer in) {
            int priority = in.getInt();
            long healthyNanos = in.getLong();
            Set<String> reached = new HashSet<>();
            for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
                byte[] node = new byte[Byte.toUnsignedInt(in.get())];
                in.get(node);
                reached.add(new String(node, StandardCharsets.US_ASCII));
            }
            return new Offer(priority, healthyNanos, reached);
        }
    }

    /** From the leader to the node that an operator has chosen as the next leader. */
    record Hold() implements PriorityMessage {
        @Override
        public byte[] encode() {
            return new byte[] {KIND, HOLD};
        }
    }

    static boolean isRequest(byte[] body) {
        return body.length > 1 && body[0] == KIND;
    }

    /** Decodes a request; throws {@link IllegalArgumentException} if it is malformed. */
    static PriorityMessage decode(byte[] body) {
        try {
            return switch (body[1]) {
                case OFFER -> Offer.decode(ByteBuffer.wrap(body).position(2));
                case HOLD -> new Hold();
                default -> throw new IllegalArgumentException("unknown priority message: code=" + body[1]);
            };
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("malformed priority message: bytes=" + body.length, e);
        }
    }
}
