package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.stored.replay.LimitFailures;
import io.dsfm.statemachine.StateMachineProvider;
import org.jspecify.annotations.Nullable;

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
    private transient @Nullable StateMachineProvider faultyBuild;

    public RestoreException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public RestoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** A variant has failed to restore an intact snapshot. */
    static RestoreException ofSnapshot(
            StateMachineProvider reader, String snapshot, long snapshotBytes, Throwable cause) {
        RestoreException failure = new RestoreException(
                Kind.STATE_MACHINE,
                "variant " + reader.variant() + " cannot restore " + snapshot + ": " + cause
                        + LimitFailures.advice(cause),
                cause);
        // If the state should fit, the reader has probably misread a length.
        if (!(cause instanceof OutOfMemoryError && Restore.mayExceedHeap(snapshotBytes))) {
            failure.isOfSnapshot = true;
            failure.faultyBuild = reader;
        }
        return failure;
    }

    /** A variant has failed to write the restored state. */
    static RestoreException ofWriter(StateMachineProvider writer, String why) {
        RestoreException failure = new RestoreException(
                Kind.STATE_MACHINE,
                "variant " + writer.variant() + " cannot write the restored state, because " + why
                        + "; put another variant or a fixed build first in 'variants'");
        failure.faultyBuild = writer;
        return failure;
    }

    /** Returns the build whose snapshot code has failed, so that another variant may succeed; or null. */
    @Nullable
    StateMachineProvider faultyBuild() {
        return faultyBuild;
    }

    /** Whether the snapshot is at fault, so that a restore from an earlier one may succeed. */
    public boolean isOfSnapshot() {
        return isOfSnapshot;
    }

    public Kind kind() {
        return kind;
    }
}
