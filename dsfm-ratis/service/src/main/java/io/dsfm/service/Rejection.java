package io.dsfm.service;

import java.util.Objects;

/**
 * Rejects a call. When a handler throws it, the call's writes, events and timers are undone. The caller gets the same
 * code and message.
 */
@SuppressWarnings("OverrideThrowableToString") // The message must stay as it was given, without the code.
public final class Rejection extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final Code code;

    /** Creates a rejection. The message is part of the output, so it must be deterministic. */
    public Rejection(Code code, String message) {
        this(code, message, false);
    }

    private Rejection(Code code, String message, boolean hasStackTrace) {
        super(Objects.requireNonNull(message, "message"), null, hasStackTrace, hasStackTrace);
        this.code = Objects.requireNonNull(code, "code");
    }

    /** Creates a rejection that records its stack trace, which is slower. It is meant for test tools. */
    public static Rejection withStackTrace(Code code, String message) {
        return new Rejection(code, message, true);
    }

    /** Why the call was rejected. */
    public Code code() {
        return code;
    }

    @Override
    public String toString() {
        return code + ": " + getMessage();
    }
}
