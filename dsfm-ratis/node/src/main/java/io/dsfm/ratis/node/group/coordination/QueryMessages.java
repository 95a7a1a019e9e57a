package io.dsfm.ratis.node.group.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.node.release.PinnedQuery;
import io.dsfm.ratis.node.release.QueryVote;
import io.dsfm.ratis.proto.RefusalReason;
import java.nio.ByteBuffer;

/**
 * The encoding of the {@link QueryProtocol}. Malformed bytes cause a runtime exception.
 *
 * <pre>
 * request  25, ASK, id, index, caller's length, caller, query
 *          25, OUTVOTED, a vote without its answer
 * vote     ANSWERED, term, index, sequence, chain digest, instance, rebuilds, answer
 *          MISSED
 *          BUSY or FAILED, text
 * </pre>
 */
public final class QueryMessages {

    private static final byte KIND = 25;
    private static final byte ASK = 0;
    private static final byte OUTVOTED = 1;

    private static final byte ANSWERED = 0;
    private static final byte MISSED = 1;
    private static final byte BUSY = 2;
    private static final byte FAILED = 3;

    /** Repeated with the same id until the reply is not empty. */
    record Ask(long id, PinnedQuery query) {}

    private QueryMessages() {}

    public static boolean isRequest(byte[] body) {
        return body.length > 1 && body[0] == KIND;
    }

    static boolean isOutvoted(byte[] request) {
        return request[1] == OUTVOTED;
    }

    static byte[] encodeAsk(Ask ask) {
        byte[] caller = ask.query.caller().getBytes(UTF_8);
        return ByteBuffer.allocate(2 + 2 * Long.BYTES + Integer.BYTES + caller.length + ask.query.query().length)
                .put(KIND)
                .put(ASK)
                .putLong(ask.id)
                .putLong(ask.query.index())
                .putInt(caller.length)
                .put(caller)
                .put(ask.query.query())
                .array();
    }

    static Ask decodeAsk(byte[] request) {
        ByteBuffer in = ByteBuffer.wrap(request).position(2);
        long id = in.getLong();
        long index = in.getLong();
        int callerBytes = in.getInt();
        String caller = new String(request, in.position(), callerBytes, UTF_8);
        return new Ask(id, new PinnedQuery(index, caller, rest(in.position(in.position() + callerBytes))));
    }

    static byte[] encodeOutvoted(QueryVote.Answered vote) {
        byte[] bare = encodeVote(new QueryVote.Answered(vote.point(), vote.source(), new byte[0]));
        return ByteBuffer.allocate(2 + bare.length)
                .put(KIND)
                .put(OUTVOTED)
                .put(bare)
                .array();
    }

    static QueryVote.Answered decodeOutvoted(byte[] request) {
        return answered(ByteBuffer.wrap(request).position(3));
    }

    static byte[] encodeVote(QueryVote vote) {
        if (vote instanceof QueryVote.Answered answered) {
            QueryVote.Point point = answered.point();
            return ByteBuffer.allocate(1 + 5 * Long.BYTES + Integer.BYTES + answered.answer().length)
                    .put(ANSWERED)
                    .putLong(point.entry().term())
                    .putLong(point.entry().index())
                    .putLong(point.sequence())
                    .putLong(point.chainDigest())
                    .putInt(answered.source().instance())
                    .putLong(answered.source().rebuilds())
                    .put(answered.answer())
                    .array();
        }
        if (vote instanceof QueryVote.Failed failed) {
            byte[] text = failed.detail().getBytes(UTF_8);
            return ByteBuffer.allocate(1 + text.length)
                    .put(failed.reason() == RefusalReason.FAILED ? FAILED : BUSY)
                    .put(text)
                    .array();
        }
        return new byte[] {MISSED};
    }

    static QueryVote decodeVote(byte[] reply) {
        ByteBuffer in = ByteBuffer.wrap(reply);
        return switch (in.get()) {
            case ANSWERED -> answered(in);
            case MISSED -> new QueryVote.Missed();
            case BUSY -> QueryVote.Failed.refused(RefusalReason.BUSY, new String(rest(in), UTF_8));
            case FAILED -> QueryVote.Failed.refused(RefusalReason.FAILED, new String(rest(in), UTF_8));
            default -> throw new IllegalArgumentException("unknown vote on a query: kind=" + reply[0]);
        };
    }

    private static QueryVote.Answered answered(ByteBuffer in) {
        QueryVote.Point point =
                new QueryVote.Point(new EntryId(in.getLong(), in.getLong()), in.getLong(), in.getLong());
        return new QueryVote.Answered(point, new QueryVote.Source(in.getInt(), in.getLong()), rest(in));
    }

    private static byte[] rest(ByteBuffer in) {
        byte[] bytes = new byte[in.remaining()];
        in.get(bytes);
        return bytes;
    }
}
