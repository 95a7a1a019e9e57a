package io.dsfm.export;

import org.jspecify.annotations.Nullable;

/** An export has stopped, and needs an operator. The sink holds every result up to its position, and none after it. */
public final class ExportException extends Exception {

    private static final long serialVersionUID = 1;

    /** Why an export has stopped. */
    public enum Reason {
        /** No node retains the next result. */
        NOT_RETAINED,
        /** The group has another id, other results or fewer results than were exported, as after a restore. */
        OTHER_HISTORY,
        /** The certificate lacks the {@code follow} right. */
        NOT_PERMITTED,
        /** The options do not fit the group. */
        INVALID,
        /** The sink has failed permanently. */
        SINK
    }

    private final Reason reason;

    /** Creates an exception without a cause. */
    public ExportException(Reason reason, String message) {
        this(reason, message, null);
    }

    /** Creates an exception. */
    public ExportException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Returns why the export has stopped. */
    public Reason reason() {
        return reason;
    }
}
