package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.CheckpointAt;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.JoinRule;
import io.dsfm.ratis.core.JoinStatus;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.node.group.membership.MembershipVersion;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The one-way messages that nodes exchange in addition to Raft's RPCs. {@code last} is the last entry in the sender's
 * log, and {@code version} is null if the membership has never changed.
 *
 * <p>The bytes must not change. All messages but {@link Computed} and the two join replies share the layout of version 0.1: code, term,
 * entry, watermark, id and flag.
 */
sealed interface ProgressMessage {

    byte EXECUTED = 1;
    byte LEADER = 2;
    byte POLL = 3;
    byte LOG = 4;
    byte DESIGNATED = 5;
    byte JOIN_REPLY = 6;
    byte REMOVED = 7;
    byte STALENESS_REQUEST = 8;
    byte STALENESS_REPLY = 9;
    byte COMPUTED = 10;
    byte FOUNDERS_REPLY = 55;

    int SHARED_BYTES = 2 + 7 * Long.BYTES;
    int COMPUTED_BYTES = 1 + 4 * Long.BYTES;
    int JOIN_REPLY_BYTES = 4 + 6 * Long.BYTES;

    /** Marks the id of a join poll on the wire. All other ids are smaller. */
    long JOIN_BIT = 1L << 62;
    /** An id below that of every poll and probe. */
    long NO_POLL = 0;

    byte[] encode();

    /** The sender's term, the last final result that it knows of, and whether it may lack entries that it acknowledged. */
    record Header(long term, Watermark watermark, boolean isRecovering) {
        private byte[] encode(byte code, EntryId entry, long id) {
            return encodeShared(code, term, entry, watermark, id, isRecovering);
        }
    }

    /** Follower to leader: the last executed entry. It is sent per entry, so it allocates no {@link Header}. */
    record Executed(EntryId entry, long term, Watermark watermark, boolean cannotLead) implements ProgressMessage {
        @Override
        public byte[] encode() {
            return encodeShared(EXECUTED, term, entry, watermark, NO_POLL, cannotLead);
        }
    }

    /** Follower to leader, under the majority policy: its last result. */
    record Computed(CheckpointAt last) implements ProgressMessage {
        @Override
        public byte[] encode() {
            return DisputeMessages.put(ByteBuffer.allocate(COMPUTED_BYTES).put(COMPUTED), last)
                    .array();
        }
    }

    /** Leader to all, periodically and in reply to a poll or probe. */
    record LeaderReport(long pollId, EntryId last, Header header) implements ProgressMessage {
        @Override
        public byte[] encode() {
            return header.encode(LEADER, last, pollId);
        }
    }

    /** Leader to all: the designated successor. */
    record Designated(long voterIndex, EntryId last, Header header) implements ProgressMessage {
        @Override
        public byte[] encode() {
            return header.encode(DESIGNATED, last, voterIndex);
        }
    }

    /** Asks for a {@link LogReport}. The leader also sends a {@link LeaderReport}, or {@link Removed} instead. */
    record LogPoll(long pollId, EntryId last, Header header) implements ProgressMessage {
        @Override
        public byte[] encode() {
            return header.encode(POLL, last, pollId);
        }
    }

    /** The reply to a {@link LogPoll}. */
    record LogReport(
            long pollId,
            EntryId last,
            Header header,
            @Nullable MembershipVersion version) implements ProgressMessage {
        @Override
        public byte[] encode() {
            return MembershipVersion.appendTo(header.encode(LOG, last, pollId), version);
        }
    }

    /** The leader's reply to a {@link LogPoll} from a removed node. */
    record Removed(long configurationIndex, EntryId last, Header header) implements ProgressMessage {
        @Override
        public byte[] encode() {
            return header.encode(REMOVED, last, configurationIndex);
        }
    }

    /** Non-voter to leader. The reply echoes {@code sentNanos}, which is on the non-voter's clock. */
    record StalenessRequest(long sentNanos, Header header) implements ProgressMessage {
        @Override
        public byte[] encode() {
            return header.encode(STALENESS_REQUEST, EntryId.NONE, sentNanos);
        }
    }

    /** The reply to a {@link StalenessRequest}. No released result is above {@code releasedIndex}. */
    record StalenessReply(long sentNanos, long term, long releasedIndex, long leaseAgeNanos)
            implements ProgressMessage {
        @Override
        public byte[] encode() {
            Watermark packed = new Watermark(0, 0, leaseAgeNanos);
            return encodeShared(STALENESS_REPLY, term, new EntryId(term, releasedIndex), packed, sentNanos, false);
        }
    }

    /** Sent while a node is empty or does not know the group id. Older nodes accept no {@link FoundersReply}. */
    record JoinPoll(
            long directoryId, long pollId, long term, EntryId last, boolean isRecovering, boolean acceptsFounders)
            implements ProgressMessage {
        @Override
        public byte[] encode() {
            Watermark packed = new Watermark(acceptsFounders ? 1 : 0, 0, directoryId);
            return encodeShared(POLL, term, last, packed, pollId | JOIN_BIT, isRecovering);
        }
    }

    /** A reply from version 0.1, which takes a {@link JoinPoll} for a {@link LogPoll}. A leader sends both forms. */
    record LegacyJoinReply(long pollId, EntryId last, Header header, boolean isLeaderReport)
            implements ProgressMessage {
        @Override
        public byte[] encode() {
            return header.encode(isLeaderReport ? LEADER : LOG, last, pollId | JOIN_BIT);
        }
    }

    record JoinReply(
            long pollId, JoinRule.Reply reply, @Nullable MembershipVersion version) implements ProgressMessage {
        @Override
        public byte[] encode() {
            ByteBuffer out = ByteBuffer.allocate(JOIN_REPLY_BYTES).put(JOIN_REPLY);
            out.putLong(pollId | JOIN_BIT).put((byte) reply.status().code());
            out.putLong(reply.directoryId()).putLong(reply.identity()).put(flag(reply.countedRequester()));
            EntryId last = reply.last();
            out.putLong(reply.term()).putLong(last.term()).putLong(last.index()).put(flag(reply.isLeader()));
            return MembershipVersion.appendTo(out.array(), version);
        }
    }

    /**
     * The reply to a founder's {@link JoinPoll}, with the directory ids of all founders. The receiver can then vouch for
     * the others too, so that a new group does not depend on the node that bootstrapped it.
     */
    record FoundersReply(long pollId, JoinRule.Reply reply, Set<Long> founders) implements ProgressMessage {
        @Override
        public byte[] encode() {
            ByteBuffer out = ByteBuffer.allocate(1 + JOIN_REPLY_BYTES + founders.size() * Long.BYTES);
            out.put(FOUNDERS_REPLY).put(new JoinReply(pollId, reply, null).encode());
            founders.forEach(out::putLong);
            return out.array();
        }
    }

    /** Decodes a message; throws {@link IllegalArgumentException} if it is malformed. */
    static ProgressMessage decode(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        byte code = in.hasRemaining() ? in.get() : 0;
        if (code == COMPUTED && body.length == COMPUTED_BYTES) {
            return new Computed(DisputeMessages.checkpoint(in));
        }
        if (code == FOUNDERS_REPLY && in.remaining() >= JOIN_REPLY_BYTES) {
            JoinReply head = decodeJoinReply(in.position(2), null); // past the nested reply's code
            Set<Long> founders = new HashSet<>();
            while (in.remaining() >= Long.BYTES) {
                founders.add(in.getLong());
            }
            return new FoundersReply(head.pollId(), head.reply(), founders);
        }
        int bytes = code == JOIN_REPLY ? JOIN_REPLY_BYTES : SHARED_BYTES;
        MembershipVersion version = MembershipVersion.find(body, bytes);
        if (version == null && body.length != bytes) {
            throw new IllegalArgumentException(
                    "malformed progress message: bytes=" + body.length + ", accepted: " + bytes);
        }
        return code == JOIN_REPLY ? decodeJoinReply(in, version) : decodeShared(code, in, version);
    }

    private static JoinReply decodeJoinReply(ByteBuffer in, @Nullable MembershipVersion version) {
        long pollId = in.getLong() & ~JOIN_BIT;
        JoinRule.Reply reply = new JoinRule.Reply(
                JoinStatus.of(in.get()),
                in.getLong(),
                in.getLong(),
                in.get() != 0,
                in.getLong(),
                new EntryId(in.getLong(), in.getLong()),
                in.get() != 0);
        return new JoinReply(pollId, reply, version);
    }

    private static ProgressMessage decodeShared(byte code, ByteBuffer in, @Nullable MembershipVersion version) {
        long term = in.getLong();
        EntryId entry = new EntryId(in.getLong(), in.getLong());
        Watermark mark = new Watermark(in.getLong(), in.getLong(), in.getLong());
        long id = in.getLong();
        boolean flag = in.get() != 0;
        if (code == EXECUTED && id < JOIN_BIT) {
            return new Executed(entry, term, mark, flag);
        }
        Header header = new Header(term, mark, flag);
        if (id >= JOIN_BIT) {
            return switch (code) {
                case POLL -> new JoinPoll(mark.sequence(), id & ~JOIN_BIT, term, entry, flag, mark.term() == 1);
                case LEADER, LOG -> new LegacyJoinReply(id & ~JOIN_BIT, entry, header, code == LEADER);
                default -> throw new IllegalArgumentException("unexpected reply to a join poll: code=" + code);
            };
        }
        return switch (code) {
            case LEADER -> new LeaderReport(id, entry, header);
            case POLL -> new LogPoll(id, entry, header);
            case LOG -> new LogReport(id, entry, header, version);
            case DESIGNATED -> new Designated(id, entry, header);
            case REMOVED -> new Removed(id, entry, header);
            case STALENESS_REQUEST -> new StalenessRequest(id, header);
            case STALENESS_REPLY -> new StalenessReply(id, term, entry.index(), mark.sequence());
            default -> throw new IllegalArgumentException("unknown progress message kind: code=" + code);
        };
    }

    private static byte[] encodeShared(byte code, long term, EntryId entry, Watermark mark, long id, boolean flag) {
        ByteBuffer out = ByteBuffer.allocate(SHARED_BYTES);
        out.put(code).putLong(term).putLong(entry.term()).putLong(entry.index());
        out.putLong(mark.term()).putLong(mark.index()).putLong(mark.sequence());
        return out.putLong(id).put(flag(flag)).array();
    }

    private static byte flag(boolean value) {
        return (byte) (value ? 1 : 0);
    }
}
