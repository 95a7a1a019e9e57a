package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.application.host.RemoteFailureException;
import io.dsfm.ratis.core.base.key.KeyStorageException;
import java.io.IOError;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a failure of an instance's working files: those of its storage engine, and of its idempotency keys. It says
 * nothing about the call that ran into it, so a replay on new files can succeed.
 */
public final class StorageFaults {

    /** A host process sends its exception as text. */
    private static final Pattern REMOTE = Pattern.compile("java\\.io\\.IOError: (?:java\\.io\\.IOException: )?(.*)");

    private StorageFaults() {}

    public static boolean isOne(Throwable failure) {
        return describe(failure) != null;
    }

    /** Returns the I/O error's text, or null for another failure. A call that leaves the storage no memory or stack is at fault itself. */
    static @Nullable String describe(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof KeyStorageException) {
            return message;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof VirtualMachineError) {
                return null;
            }
        }
        if (failure instanceof IOError) {
            Throwable cause = failure.getCause();
            return cause == null || cause.getMessage() == null ? failure.toString() : cause.getMessage();
        }
        Matcher remote = REMOTE.matcher(message);
        return failure instanceof RemoteFailureException && remote.lookingAt() ? remote.group(1) : null;
    }
}
