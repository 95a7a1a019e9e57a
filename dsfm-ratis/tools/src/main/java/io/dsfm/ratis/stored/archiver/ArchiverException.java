package io.dsfm.ratis.stored.archiver;

import org.jspecify.annotations.Nullable;

/** A failure that ends an archiver, or a failed test of a restore. The message is meant for the operator. */
public final class ArchiverException extends Exception {

    private static final long serialVersionUID = 1;

    /** What went wrong. */
    public enum Kind {
        /** The group's history is not the archived one, as after a restore or a reverted disk. */
        OTHER_HISTORY,
        /** An object that the archiver or a restore needs is damaged or missing. */
        DAMAGED,
        /** A replay of the archive gave other results than the group did. */
        DIVERGENCE,
        /** A node refused the archiver's certificate or token. */
        NOT_PERMITTED,
        /** The group or the store kept failing until the deadline. */
        UNREACHABLE,
        /** Any other failure that a retry is unlikely to fix, such as denied access to the store. */
        FAILED
    }

    private final Kind kind;

    ArchiverException(Kind kind, String message) {
        this(kind, message, null);
    }

    ArchiverException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
