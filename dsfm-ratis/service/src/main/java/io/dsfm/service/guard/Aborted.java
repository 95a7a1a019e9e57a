package io.dsfm.service.guard;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Says why an execution is not a result. Its stack trace shows where the handler was. */
public final class Aborted extends Exception {

    private static final long serialVersionUID = 1;
    /** Enough to show where a call loops or recurses. */
    private static final int FRAMES_MAX = 48;

    private static final String PACKAGE = Aborted.class.getPackageName() + ".";

    Aborted(String message, @Nullable Throwable cause, StackTraceElement[] stack) {
        super(message, cause, false, true);
        setStackTrace(Arrays.stream(stack)
                .filter(frame -> !frame.getClassName().startsWith(PACKAGE))
                .limit(FRAMES_MAX)
                .toArray(StackTraceElement[]::new));
    }
}
