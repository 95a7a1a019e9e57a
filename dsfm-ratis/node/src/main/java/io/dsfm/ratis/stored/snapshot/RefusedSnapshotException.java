package io.dsfm.ratis.stored.snapshot;

import io.dsfm.ratis.core.base.machine.RestoreFailure;
import java.io.IOException;

/** A snapshot matches its checksum, but a build cannot load it. Another copy of the file would not help. */
public final class RefusedSnapshotException extends IOException {

    /** What to do about a jar that does not fit the data of its version. */
    public static final String ADVICE =
            "Start the build that wrote the data. To deploy a change, give it a new version and run 'dsfm activate'";

    private static final long serialVersionUID = 1;

    public RefusedSnapshotException(int version, Throwable cause) {
        super(
                "the snapshot is intact, but this build of version " + version + " cannot load it: "
                        + RestoreFailure.describe(cause) + ". " + adviceFor(cause),
                cause);
    }

    private static String adviceFor(Throwable cause) {
        return cause instanceof OutOfMemoryError
                ? "Raise -Xmx if the state is large. Otherwise, check writeSnapshot and restoreSnapshot"
                : "If the jar has changed since the snapshot was written, that is the cause. " + ADVICE;
    }
}
