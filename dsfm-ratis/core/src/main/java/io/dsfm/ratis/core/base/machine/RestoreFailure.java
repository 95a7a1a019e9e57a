package io.dsfm.ratis.core.base.machine;

import java.io.IOException;

/** Says why a state machine did not restore a snapshot. */
public final class RestoreFailure {

    /** Starts a host process's description of a failure that is due to the file system, and not to the snapshot. */
    public static final String IO_ERROR = "I/O error: ";

    private RestoreFailure() {}

    /** Leaves out the class name of a plain {@link IOException}, which is how a machine refuses a state. */
    public static String describe(Throwable thrown) {
        String message = thrown.getMessage();
        return thrown.getClass() == IOException.class && message != null ? message : thrown.toString();
    }
}
