package io.dsfm.ratis.replay;

import org.jspecify.annotations.Nullable;

/** A replay cannot continue. The message gives the cause and, where possible, a remedy. */
public final class ReplayException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public enum Kind {
        /** The directory does not contain the requested data. */
        NOT_FOUND,
        /** A variant threw an exception or failed to restore a snapshot. */
        STATE_MACHINE,
        /** The build does not reproduce the released results. */
        DIFFERENCE
    }

    private final Kind kind;

    ReplayException(Kind kind, String message) {
        this(kind, message, null);
    }

    ReplayException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
