package io.dsfm.ratis.node.release;

import io.dsfm.ratis.support.disk.DiskFault;
import java.io.IOException;

/** The application failed to create the state machine for a restore. That says nothing about the stored data. */
public final class MachineCreationException extends IOException {

    private static final long serialVersionUID = 1;

    MachineCreationException(Throwable cause) {
        super(
                "the application cannot create another state machine: " + DiskFault.rootCause(cause)
                        + ". A node creates one for each restore, so close() must release what the constructor acquires",
                cause);
    }
}
