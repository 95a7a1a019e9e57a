package io.dsfm.ratis.node.query;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.proto.RefusalReason;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What one instance says to a query that is pinned to a log entry. */
public sealed interface QueryVote {

    /** Identifies a state by its history. Correct instances give equal answers at equal points. */
    record Point(EntryId entry, long sequence, long chainDigest) {}

    /** An instance of a node, until its next rebuild. */
    record Source(int instance, long rebuilds) {}

    record Answered(Point point, Source source, byte[] answer) implements QueryVote {

        boolean agreesWith(Answered other) {
            return point.equals(other.point) && Arrays.equals(answer, other.answer);
        }

        boolean contradicts(Answered other) {
            return point.equals(other.point) && !Arrays.equals(answer, other.answer);
        }
    }

    /**
     * There is no answer. That is not held against the instance, since the cause may be a limit of its node.
     *
     * @param point null unless a local instance has reached the entry
     */
    record Failed(@Nullable Point point, Throwable cause) implements QueryVote {

        public static Failed refused(RefusalReason reason, String detail) {
            return new Failed(null, new RefusedException(reason, detail));
        }

        public RefusalReason reason() {
            return cause instanceof RefusedException refused ? refused.refusal().getReason() : RefusalReason.FAILED;
        }

        public String detail() {
            return cause instanceof RefusedException refused ? refused.refusal().getDetail() : cause.toString();
        }
    }

    /** The instance had already executed a later entry. */
    record Missed() implements QueryVote {}
}
