package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.stored.replay.LimitFailures;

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
    private boolean isOfSnapshot;

    public RestoreException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public RestoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** A variant has failed to restore an intact snapshot. */
    static RestoreException ofSnapshot(String variant, String snapshot, Throwable cause) {
        RestoreException failure = new RestoreException(
                Kind.STATE_MACHINE,
                "variant " + variant + " cannot restore " + snapshot + ": " + cause + LimitFailures.advice(cause),
                cause);
        failure.isOfSnapshot = !(cause instanceof OutOfMemoryError);
        return failure;
    }

    /** Whether the snapshot is at fault, so that a restore from an earlier one may succeed. */
    public boolean isOfSnapshot() {
        return isOfSnapshot;
    }

    public Kind kind() {
        return kind;
    }
}
