package io.dsfm.service.meter;

import java.util.Arrays;

/** A call has used up its {@link Budget}. It fails even if the handler catches this error. */
public final class Overrun extends Error {

    private static final long serialVersionUID = 1;
    /** Enough to show where a call loops or recurses. */
    private static final int FRAMES_MAX = 48;

    private static final String PACKAGE = Overrun.class.getPackageName() + ".";

    Overrun(String message, StackTraceElement[] stack) {
        super(message, null, false, true);
        setStackTrace(Arrays.stream(stack)
                .dropWhile(frame -> frame.getClassName().startsWith(PACKAGE))
                .limit(FRAMES_MAX)
                .toArray(StackTraceElement[]::new));
    }
}
