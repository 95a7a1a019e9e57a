package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.FallbackPoll;
import io.dsfm.ratis.core.FallbackPoll.Question;
import io.dsfm.ratis.core.FallbackVerdict;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The request and reply of a {@link FallbackPoll}, big endian. They travel like {@code SnapshotMessages}, so older nodes
 * reject the request and keep the connection open. Readers ignore trailing bytes.
 *
 * <pre>
 * request  byte 3, byte 1 if the decision is needed, int count, per question its five longs
 * reply    per question, the byte of its verdict
 * </pre>
 */
public final class FallbackMessages {

    /** Follows the kinds of {@code SnapshotMessages}. */
    private static final byte KIND = 3;

    private static final int HEAD_BYTES = 2 + Integer.BYTES;
    private static final int QUESTION_BYTES = 5 * Long.BYTES;

    record Ask(boolean isDecisionNeeded, List<Question> questions) {}

    private FallbackMessages() {}

    public static boolean isRequest(byte[] body) {
        return body.length > 0 && body[0] == KIND;
    }

    static byte[] encode(Ask ask) {
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + ask.questions.size() * QUESTION_BYTES)
                .put(KIND)
                .put((byte) (ask.isDecisionNeeded ? 1 : 0))
                .putInt(ask.questions.size());
        for (Question question : ask.questions) {
            out.putLong(question.term())
                    .putLong(question.index())
                    .putLong(question.position())
                    .putLong(question.sequence())
                    .putLong(question.chainDigest());
        }
        return out.array();
    }

    /** Decodes a request, or throws {@link IllegalArgumentException}. */
    static Ask decodeRequest(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        int count = body.length < HEAD_BYTES ? 0 : in.getInt(2);
        if (count < 1 || count > (body.length - HEAD_BYTES) / QUESTION_BYTES) {
            throw new IllegalArgumentException(
                    "malformed fallback request: bytes=" + body.length + ", questions=" + count);
        }
        in.position(HEAD_BYTES);
        List<Question> questions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            questions.add(new Question(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong()));
        }
        return new Ask(body[1] != 0, questions);
    }

    static byte[] encode(List<FallbackVerdict> verdicts) {
        ByteBuffer out = ByteBuffer.allocate(verdicts.size());
        verdicts.forEach(verdict -> out.put(verdict.code()));
        return out.array();
    }

    /** Decodes the reply to {@code count} questions. A missing verdict is {@code UNKNOWN}. */
    static List<FallbackVerdict> decodeReply(byte[] body, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> i < body.length ? FallbackVerdict.of(body[i]) : FallbackVerdict.UNKNOWN)
                .toList();
    }
}
