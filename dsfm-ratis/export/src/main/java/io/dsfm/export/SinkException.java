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

    /** Creates an exception without a cause. */
    public SinkException(Kind kind, String message) {
        this(kind, message, null);
    }

    /** Creates an exception. The exporter never logs the cause. */
    public SinkException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** Returns what the exporter does about this failure. */
    public Kind kind() {
        return kind;
    }
}
