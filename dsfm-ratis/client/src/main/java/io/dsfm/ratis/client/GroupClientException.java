package io.dsfm.ratis.client;

/** A request failed. The subclass says whether it may have been executed. */
public abstract sealed class GroupClientException extends RuntimeException
        permits RefusedException, IndeterminateException, SessionLostException {

    private static final long serialVersionUID = 1;

    /** Set before the exception is published. */
    FailureCode code = FailureCode.NONE;

    /** Has no stack trace: the trace would not show the cause, and thousands of requests often fail together. */
    GroupClientException(String message) {
        super(message, null, false, false);
    }
}
