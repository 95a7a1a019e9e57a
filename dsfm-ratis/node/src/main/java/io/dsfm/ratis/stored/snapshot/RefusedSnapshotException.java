package io.dsfm.ratis.stored.snapshot;

import io.dsfm.ratis.core.base.key.KeyStorageException;
import io.dsfm.ratis.core.base.machine.RestoreFailure;
import io.dsfm.ratis.support.disk.DiskFault;
import java.io.IOError;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;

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

    /** Whether the snapshot code is at fault, as opposed to a lack of memory, an I/O error or a missing library. */
    public boolean isConclusive() {
        boolean isOfHost = DiskFault.causes(this)
                .anyMatch(cause -> cause instanceof VirtualMachineError
                        || cause instanceof LinkageError
                        || cause instanceof IOError
                        || cause instanceof KeyStorageException
                        || cause instanceof InterruptedIOException
                        || cause instanceof ClosedByInterruptException
                        || String.valueOf(cause.getMessage()).startsWith(RestoreFailure.IO_ERROR));
        return !isOfHost && !DiskFault.isEnvironmental(this) && !DiskFault.isDeviceError(this);
    }

    private static String adviceFor(Throwable cause) {
        return cause instanceof OutOfMemoryError
                ? "Raise -Xmx if the state is large. Otherwise, check writeSnapshot and restoreSnapshot"
                : "If the jar has changed since the snapshot was written, that is the cause. " + ADVICE;
    }
}
