package io.dsfm.ratis.core.base.machine;

/** A state machine threw, so its state is unknown and its instance must stop. The message identifies the input. */
public final class ExecutionException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public ExecutionException(String message, Throwable cause) {
        super(message + ", thrown=" + cause, cause);
    }
}
