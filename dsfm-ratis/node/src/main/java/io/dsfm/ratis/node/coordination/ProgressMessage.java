package io.dsfm.ratis.node.coordination;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Watermark;
import java.nio.ByteBuffer;

/**
 * The message that nodes exchange in addition to Raft's RPCs. All kinds share one layout, and some reuse a field as
 * described at the {@link Kind}.
 *
 * @param term the sender's current term
 * @param entry the last entry in the sender's log
 * @param watermark the last final result that the sender knows of
 * @param requestId the id of the request, which a reply echoes; otherwise 0
 * @param isRecovering whether the sender may lack entries that it once acknowledged; in {@link Kind#EXECUTED}, also
 *     whether it is still restoring its state
 */
record ProgressMessage(Kind kind, long term, EntryId entry, Watermark watermark, long requestId, boolean isRecovering) {

    static final int BYTES = 1 + 8 * 7 + 1;

    /** The message kinds. The codes are sent on the wire and must not change. */
    enum Kind {
        /** Follower to leader: {@code entry} is the last executed entry. */
        EXECUTED(1),
        /** Leader to all, periodically and in reply to {@link #ASK}: the leader's last entry and watermark. */
        LEADER(2),
        /**
         * A recovery poll, a catch-up probe or a join poll. In a join poll, the watermark's sequence is the sender's directory id.
         */
        ASK(3),
        /** The reply to a recovery poll. */
        LOG(4),
        /** Leader to all: {@code requestId} is the designated successor's index among the voters. */
        DESIGNATED(5),
        /** The leader's reply to a removed node: {@code requestId} is the index of the configuration entry. */
        REMOVED(7), // 6 is JoinReplyMessage
        /** Non-voter to leader: requests the released index. {@code requestId} is the sender's clock. */
        ASK_RELEASED(8),
        /**
         * The reply to {@link #ASK_RELEASED}. No released result is above {@code entry}. The watermark's sequence is
         * the age of the leader's lease in nanoseconds.
         */
        RELEASED(9);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        static Kind of(int code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new IllegalArgumentException(
                    "unknown progress message kind: code=" + code + ", accepted: 1 to 5 and 7 to 9");
        }
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        out.put((byte) kind.code).putLong(term).putLong(entry.term()).putLong(entry.index());
        out.putLong(watermark.term()).putLong(watermark.index()).putLong(watermark.sequence());
        out.putLong(requestId).put((byte) (isRecovering ? 1 : 0));
        return out.array();
    }

    static ProgressMessage decode(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        if (body.length != BYTES) {
            throw new IllegalArgumentException(
                    "malformed progress message: bytes=" + body.length + ", accepted: " + BYTES);
        }
        return new ProgressMessage(
                Kind.of(in.get()),
                in.getLong(),
                new EntryId(in.getLong(), in.getLong()),
                new Watermark(in.getLong(), in.getLong(), in.getLong()),
                in.getLong(),
                in.get() != 0);
    }
}
