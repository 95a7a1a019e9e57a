package io.dsfm.ratis.stored.restore;

/** A backup cannot be restored as requested. Nothing is left in the data directory. */
public final class RestoreException extends Exception {

    private static final long serialVersionUID = 1;

    public enum Kind {
        /** The backup does not contain the restore point, or needs a version that is not installed. */
        NOT_THERE,
        /** The state machine threw, or restored a snapshot to a different state. */
        STATE_MACHINE,
        /** The state machine does not, or may not, reproduce the results that the group released. */
        DIFFERENCE
    }

    private final Kind kind;

    public RestoreException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public RestoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
