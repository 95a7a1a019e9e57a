package io.dsfm.ratis.node.group.state;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.StatePoint;
import io.dsfm.ratis.core.StateVote;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The requests and replies of the {@link StateProtocol}, big endian. */
@SuppressWarnings("EnumOrdinal") // the orders are documented as part of the format
public final class StateMessages {
    private static final byte KIND = 26;

    private StateMessages() {}

    public static boolean isRequest(byte[] body) {
        return body.length > 0 && body[0] == KIND;
    }

    /** What a request asks for, besides the votes. The order is part of the format. */
    enum Purpose {
        /** Nothing else. */
        READ,
        /** A snapshot is about to be captured, at this point or shortly after. */
        WATCH,
        /** That moment is over. */
        UNWATCH,
        /** A snapshot was captured at this point, so take a digest there. */
        SNAPSHOT,
        /** States differ, so take a digest at this point even if that is slow. */
        DISPUTE
    }

    record Request(Purpose purpose, StatePoint point) {
        byte[] encode() {
            ByteBuffer out = ByteBuffer.allocate(3 + 5 * Long.BYTES + Integer.BYTES);
            out.put(KIND)
                    .put((byte) purpose.ordinal())
                    .putLong(point.entry().term())
                    .putLong(point.index());
            out.putLong(point.sequence()).putLong(point.position()).putLong(point.chainDigest());
            return out.putInt(point.version())
                    .put((byte) (point.isPeriodic() ? 1 : 0))
                    .array();
        }

        static Request decode(byte[] body) {
            ByteBuffer in = ByteBuffer.wrap(body).position(1);
            Purpose purpose = Purpose.values()[in.get()];
            EntryId entry = new EntryId(in.getLong(), in.getLong());
            return new Request(
                    purpose,
                    new StatePoint(entry, in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.get() != 0));
        }
    }

    /** A node's votes. None of its instances was past {@code lastIndex} when the request took effect. */
    record Reply(long lastIndex, List<StateVote> votes) {
        /** Stands for a node of an earlier version, which has no say. */
        static final Reply UNABLE = new Reply(0, List.of());

        byte[] encode() {
            ByteBuffer out = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + votes.size() * (1 + Long.BYTES));
            out.putLong(lastIndex).putInt(votes.size());
            votes.forEach(vote -> out.put((byte) vote.kind().ordinal()).putLong(vote.digest()));
            return out.array();
        }

        static Reply decode(byte[] body) {
            ByteBuffer in = ByteBuffer.wrap(body);
            long lastIndex = in.getLong();
            List<StateVote> votes = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                votes.add(new StateVote(StateVote.Kind.values()[in.get()], in.getLong()));
            }
            return new Reply(lastIndex, votes);
        }
    }
}
