package io.dsfm.ratis.application.host;

/** An exception that a state machine threw in its host process, carried as text. */
final class RemoteFailureException extends RuntimeException {

    private static final long serialVersionUID = 1;

    RemoteFailureException(String thrown) {
        super(thrown);
    }
}
