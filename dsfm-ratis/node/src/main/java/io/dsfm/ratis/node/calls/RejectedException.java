package io.dsfm.ratis.node.calls;

import java.io.IOException;

/** A service has rejected an input or a query of the protocol. That is never the outcome of a call. */
public final class RejectedException extends IOException {

    private static final long serialVersionUID = 1;
    private static final int UNIMPLEMENTED = 12;

    private final int code;

    RejectedException(int code, String message) {
        super(
                code == UNIMPLEMENTED
                        ? "the service was built with a library that has no calls between groups; rebuild and deploy it"
                        : message);
        this.code = code;
    }

    /** Whether the service library is older than the protocol. */
    public boolean isUnimplemented() {
        return code == UNIMPLEMENTED;
    }
}
