package io.dsfm.ratis.cli.common;

import java.io.IOException;

/**
 * Standard output cannot be written. This is unchecked because print streams swallow {@link IOException}, and a command
 * that prints indefinitely would never stop.
 */
public final class OutputException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final boolean isBrokenPipe;

    /** A pipe is broken if its reader has exited, as in {@code dsfm ... | head}, which is not an error. */
    OutputException(IOException cause, boolean isBrokenPipe) {
        super("the output cannot be written: " + cause.getMessage(), cause);
        this.isBrokenPipe = isBrokenPipe;
    }

    public boolean isBrokenPipe() {
        return isBrokenPipe;
    }
}
