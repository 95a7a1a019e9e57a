package io.dsfm.service;

/** Why a call was rejected. The names and numbers are those of gRPC's status codes. */
public enum Code {
    /** The request is malformed, or invalid whatever the state. */
    INVALID_ARGUMENT(3),
    /** Something that the request names does not exist. */
    NOT_FOUND(5),
    /** Something that the request would create exists already. */
    ALREADY_EXISTS(6),
    /** The caller may not do this. */
    PERMISSION_DENIED(7),
    /** A quota or a size limit is exceeded. */
    RESOURCE_EXHAUSTED(8),
    /** The current state does not allow the request. */
    FAILED_PRECONDITION(9),
    /** The request conflicts with a concurrent change. */
    ABORTED(10),
    /** A value is outside the currently valid range. */
    OUT_OF_RANGE(11),
    /** The active version has no such method. */
    UNIMPLEMENTED(12),
    /** The handler has a bug. */
    INTERNAL(13);

    private final int number;

    Code(int number) {
        this.number = number;
    }

    /** The code on the wire. */
    public int number() {
        return number;
    }

    /** Returns the code with this number, or {@link #INTERNAL} if there is none. */
    public static Code of(int number) {
        for (Code code : values()) {
            if (code.number == number) {
                return code;
            }
        }
        return INTERNAL;
    }
}
