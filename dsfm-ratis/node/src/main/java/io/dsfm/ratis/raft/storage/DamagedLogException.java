package io.dsfm.ratis.raft.storage;

import java.io.IOException;

/** Log files are damaged or missing, and this node has no other copy of their content. */
public final class DamagedLogException extends IOException {

    private static final long serialVersionUID = 1;

    DamagedLogException(String message) {
        super(message);
    }
}
