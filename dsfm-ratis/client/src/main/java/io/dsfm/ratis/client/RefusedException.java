package io.dsfm.ratis.client;

import io.dsfm.ratis.proto.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * The request was not executed and never will be. It is safe to submit it again. This says nothing about an earlier
 * request with the same idempotency key.
 */
public sealed class RefusedException extends GroupClientException permits NotPermittedException {

    private static final long serialVersionUID = 1;

    /** Why a request was refused. Later versions may add reasons. */
    public enum Reason {
        /** The caller has already used the idempotency key for a different input. */
        KEY_REUSED,
        /** The group has no room for another idempotency key until older ones expire. */
        KEY_TABLE_FULL,
        /** A member of the group runs a version without idempotency keys. */
        KEYS_UNSUPPORTED,
        /** The input or query exceeds the group's size limit. */
        TOO_LARGE,
        /** Too many requests are in flight. */
        OVERLOADED,
        /** The deadline passed. */
        DEADLINE,
        /** The client is closed. */
        CLOSED,
        /** The client lacks a right, has a token that is refused, or uses the client id of another name. */
        NOT_PERMITTED,
        /** The node rejected the request as invalid, so a retry will fail too. */
        INVALID,
        /** Any other reason; see the message. */
        OTHER,
        /** A node's heap is full, so the group refuses new inputs until an operator has made room. */
        HEAP_FULL
    }

    private final Reason reason;

    /** Set before the exception is published, if a node has refused. */
    transient @Nullable Refusal refusal;

    RefusedException(String message) {
        this(Reason.OTHER, message);
    }

    RefusedException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    static RefusedException closed() {
        return new RefusedException(Reason.CLOSED, "client is closed");
    }

    /** Returns why the request was refused. */
    public Reason reason() {
        return reason;
    }
}
