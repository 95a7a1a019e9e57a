package io.dsfm.export;

import org.jspecify.annotations.Nullable;

/** A failed call to a {@link Sink}. The message is logged, so it must not contain a password. */
public final class SinkException extends Exception {

    private static final long serialVersionUID = 1;

    /** What the exporter does about a failure. */
    public enum Kind {
        /** An outage, or a commit with an unknown outcome. The exporter reconnects and resumes. */
        TRANSIENT,
        /** Another exporter has taken over. This one becomes the standby. */
        FENCED,
        /** Retrying cannot help, as with a wrong password. The exporter stops, so the message should say what to do. */
        PERMANENT
    }

    private final Kind kind;
    private final boolean isDenied;

    /** Creates an exception without a cause. */
    public SinkException(Kind kind, String message) {
        this(kind, message, null);
    }

    /** Creates an exception. The exporter never logs the cause. */
    public SinkException(Kind kind, String message, @Nullable Throwable cause) {
        this(kind, message, cause, false);
    }

    private SinkException(Kind kind, String message, @Nullable Throwable cause, boolean isDenied) {
        super(message, cause);
        this.kind = kind;
        this.isDenied = isDenied;
    }

    /**
     * Returns a {@link Kind#PERMANENT} failure of a login or a permission check. An exporter that has already started
     * retries it for a minute, because an expired token or an outage of an identity provider looks the same.
     */
    public static SinkException denied(String message, @Nullable Throwable cause) {
        return new SinkException(Kind.PERMANENT, message, cause, true);
    }

    /** Whether {@link #denied} created this failure. */
    public boolean isDenied() {
        return isDenied;
    }

    /** Returns what the exporter does about this failure. */
    public Kind kind() {
        return kind;
    }
}
