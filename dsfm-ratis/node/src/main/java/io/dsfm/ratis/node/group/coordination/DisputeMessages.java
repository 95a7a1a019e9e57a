package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.CheckpointAt;
import io.dsfm.ratis.core.DisputeJudge.Report;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Hold;
import io.dsfm.ratis.core.NodeStance;
import io.dsfm.ratis.core.Stance;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The requests and replies of the {@link DisputeProtocol}, big endian. */
public final class DisputeMessages {

    private static final byte KIND = 24;
    private static final int CHECKPOINT_BYTES = 4 * Long.BYTES;

    private DisputeMessages() {}

    public static boolean isRequest(byte[] body) {
        return body.length > 0 && body[0] == KIND;
    }

    /** Follower to leader: an instance dissents, so start polling. The reply is empty. */
    static byte[] notice() {
        return new byte[] {KIND};
    }

    static boolean isNotice(byte[] body) {
        return body.length == 1;
    }

    /**
     * Leader to member: the verdict so far. The reply is a {@link Report}.
     *
     * @param disputed the entry that is in dispute, or {@link EntryId#NONE}
     */
    record Poll(long term, long decisionIndex, long upheldSequence, EntryId disputed, Hold hold) {

        @SuppressWarnings("EnumOrdinal") // the order is documented as part of the format
        byte[] encode() {
            byte[] reason = hold.reason().getBytes(StandardCharsets.UTF_8);
            ByteBuffer out =
                    ByteBuffer.allocate(2 + 5 * Long.BYTES + reason.length).put(KIND);
            out.putLong(term).putLong(decisionIndex).putLong(upheldSequence);
            out.putLong(disputed.term()).putLong(disputed.index());
            return out.put((byte) hold.kind().ordinal()).put(reason).array();
        }

        @SuppressWarnings("EnumOrdinal")
        static Poll decode(byte[] body) {
            ByteBuffer in = ByteBuffer.wrap(body).position(1);
            return new Poll(
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    new EntryId(in.getLong(), in.getLong()),
                    new Hold(
                            Hold.Kind.values()[in.get()],
                            StandardCharsets.UTF_8.decode(in).toString()));
        }
    }

    static byte[] encode(Report report) {
        NodeStance stance = report.stance();
        EntryId notAuthorOf = report.notAuthorOf();
        int stanceBytes = Long.BYTES + CHECKPOINT_BYTES + 1;
        ByteBuffer out = ByteBuffer.allocate(4 * Long.BYTES
                + CHECKPOINT_BYTES
                + 1
                + Integer.BYTES
                + stance.instances().size() * stanceBytes);
        put(out.putLong(stance.decisionIndex()), stance.decided());
        out.putLong(stance.checkedSequence()).put((byte) (stance.isBlocked() ? 1 : 0));
        out.putInt(stance.instances().size());
        for (Stance each : stance.instances()) {
            put(out.putLong(each.agreedSequence()), Objects.requireNonNullElse(each.dissent(), CheckpointAt.NONE));
            out.put((byte) (each.isRunning() ? 1 : 0));
        }
        return out.putLong(notAuthorOf.term()).putLong(notAuthorOf.index()).array();
    }

    static Report report(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        NodeStance stance = new NodeStance(in.getLong(), checkpoint(in), in.getLong(), in.get() != 0, instances(in));
        return new Report(stance, new EntryId(in.getLong(), in.getLong()));
    }

    private static List<Stance> instances(ByteBuffer in) {
        List<Stance> all = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            long agreedSequence = in.getLong();
            CheckpointAt dissent = checkpoint(in);
            all.add(new Stance(agreedSequence, dissent.equals(CheckpointAt.NONE) ? null : dissent, in.get() != 0));
        }
        return all;
    }

    static ByteBuffer put(ByteBuffer out, CheckpointAt checkpoint) {
        out.putLong(checkpoint.entry().term()).putLong(checkpoint.entry().index());
        return out.putLong(checkpoint.sequence()).putLong(checkpoint.chainDigest());
    }

    static CheckpointAt checkpoint(ByteBuffer in) {
        return new CheckpointAt(new EntryId(in.getLong(), in.getLong()), in.getLong(), in.getLong());
    }
}
