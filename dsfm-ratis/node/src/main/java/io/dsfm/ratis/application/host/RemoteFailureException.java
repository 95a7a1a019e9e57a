package io.dsfm.ratis.application.host;

/** An exception that a state machine threw in its host process, carried as text. */
public final class RemoteFailureException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public RemoteFailureException(String thrown) {
        super(thrown);
    }
}
