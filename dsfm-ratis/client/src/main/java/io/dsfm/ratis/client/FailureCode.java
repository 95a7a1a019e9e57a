package io.dsfm.ratis.client;

import io.dsfm.ratis.proto.Refusal;
import org.jspecify.annotations.Nullable;

/** Internal: what DSFM's commands need to know about a {@link GroupClientException}, beyond its public reason. */
public enum FailureCode {
    /** A node has not answered a handshake or an administrative request in time. */
    TIMED_OUT,
    /** A node serves a group of another name. */
    WRONG_GROUP,
    /** The deadline has passed, although the client has reached a leader or knows why the group does not serve. */
    NOT_SERVED,
    /** The caller must name the shard. */
    NO_SHARD_KEY,
    /** Any other failure, or none. */
    NONE;

    /** Returns the code of any failure. */
    public static FailureCode of(@Nullable Throwable failure) {
        return failure instanceof GroupClientException known ? known.code : NONE;
    }

    /** Returns the node's message behind a failure, or an empty one. */
    public static Refusal refusalOf(@Nullable Throwable failure) {
        return failure instanceof RefusedException refused && refused.refusal != null
                ? refused.refusal
                : Refusal.getDefaultInstance();
    }

    /** Sets the code of a new exception. */
    <T extends GroupClientException> T mark(T failure) {
        failure.code = this;
        return failure;
    }
}
