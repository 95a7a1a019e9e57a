package io.dsfm.ratis.client;

/**
 * The client's session expired or was taken over by another process, so this client cannot submit any more. A request
 * that was in flight may have been executed; see {@link #mayBeExecuted}.
 */
public final class SessionLostException extends GroupClientException {

    private static final long serialVersionUID = 1;

    private final boolean mayBeExecuted;

    SessionLostException(String message, boolean mayBeExecuted) {
        super(message);
        this.mayBeExecuted = mayBeExecuted;
    }

    /** Whether the request may have been executed. If not, it is safe to submit it through another client. */
    public boolean mayBeExecuted() {
        return mayBeExecuted;
    }
}
