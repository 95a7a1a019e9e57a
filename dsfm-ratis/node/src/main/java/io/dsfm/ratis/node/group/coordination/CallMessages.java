package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.CallAnswer;
import io.dsfm.ratis.core.SkipKind;
import io.dsfm.ratis.core.Skips.Skip;
import java.nio.ByteBuffer;

/** The messages of the {@link CallProtocol}. */
@SuppressWarnings("EnumOrdinal")
public final class CallMessages {
    static final byte EARLIER_QUESTION = 5;
    static final byte PROPOSAL = 28;
    static final byte QUESTION = 29;

    private CallMessages() {}

    public static boolean isRequest(byte[] body) {
        return body.length == 34 && (body[0] == EARLIER_QUESTION || body[0] == PROPOSAL || body[0] == QUESTION);
    }

    static byte[] encode(byte kind, Skip call) {
        return ByteBuffer.allocate(34)
                .put(kind)
                .put((byte) (call.kind() == SkipKind.FAIL ? 1 : 0))
                .putLong(call.term())
                .putLong(call.index())
                .putLong(call.position())
                .putLong(call.sequence())
                .array();
    }

    static Skip call(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body).position(2);
        return new Skip(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                body[1] == 1 ? SkipKind.FAIL : SkipKind.SKIP_WITH_KEY);
    }

    static byte[] encode(CallAnswer answer) {
        return ByteBuffer.allocate(11)
                .putLong(answer.decisionIndex())
                .put((byte) answer.standing().ordinal())
                .put((byte) (answer.hasWaited() ? 1 : 0))
                .put((byte) answer.trace().ordinal())
                .array();
    }

    static CallAnswer answer(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        return new CallAnswer(
                in.getLong(),
                CallAnswer.Standing.values()[in.get()],
                in.get() != 0,
                CallAnswer.Trace.values()[in.get()]);
    }

    /** Version 1.0 keeps a call if any node reports it as kept (5), and decides nothing while one reports it as skipped (6). */
    static byte[] encodeForEarlier(CallAnswer answer) {
        boolean isKept = answer.standing() == CallAnswer.Standing.FINISHED || answer.trace() == CallAnswer.Trace.RESULT;
        return new byte[] {(byte) (isKept ? 5 : 6), 0};
    }
}
