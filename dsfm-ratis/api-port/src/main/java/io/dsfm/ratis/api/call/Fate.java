package io.dsfm.ratis.api.call;

import java.util.Locale;

/** Whether the state machine executed a call. A status code alone cannot say, because a handler may choose any code. */
public enum Fate {
    /** The state machine executed the call, and either answered or rejected it. */
    EXECUTED,
    /** This attempt was not executed and never will be. */
    NOT_EXECUTED,
    /** The call may have been executed, or may still be. */
    UNKNOWN;

    /** The response header or trailer that carries {@link #text()}. */
    public static final String HEADER = "dsfm-outcome";

    private final String text = name().toLowerCase(Locale.ROOT).replace('_', '-');

    public String text() {
        return text;
    }
}
