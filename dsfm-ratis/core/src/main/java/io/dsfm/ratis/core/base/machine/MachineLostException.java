package io.dsfm.ratis.core.base.machine;

/** An out-of-process state machine is unreachable and its state is lost. This does not imply a bug in it. */
public final class MachineLostException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public MachineLostException(String message) {
        super(message);
    }

    public MachineLostException(String message, Throwable cause) {
        super(message, cause);
    }
}
