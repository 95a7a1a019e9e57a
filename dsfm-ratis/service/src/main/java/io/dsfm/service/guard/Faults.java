package io.dsfm.service.guard;

import java.io.IOError;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** Recognizes the exceptions that another JVM may not get for the same call, even if they are wrapped. */
final class Faults {

    private static final int CAUSES_MAX = 64;

    private Faults() {}

    /**
     * Returns the fault among an exception and its causes, if there is one.
     *
     * @param isCaught whether the application handles it. Libraries catch a {@link LinkageError} to probe for optional
     *     classes, so that is a fault only if it ends the call.
     */
    static @Nullable Throwable find(Throwable thrown, boolean isCaught) {
        Throwable cause = thrown;
        Throwable uncaught = null;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof VirtualMachineError || cause instanceof InterruptedException || isOverflow(cause)) {
                return cause;
            }
            if (uncaught == null && (cause instanceof LinkageError || cause instanceof IOError)) {
                uncaught = cause;
            }
            if (isExhaustedInitializer(cause)) {
                return uncaught;
            }
            cause = cause.getCause();
        }
        return isCaught ? null : uncaught;
    }

    static boolean isOverflow(@Nullable Throwable fault) {
        return fault instanceof StackOverflowError
                || (fault instanceof PatternSyntaxException syntax
                        && "Stack overflow during pattern compilation".equals(syntax.getDescription()));
    }

    /** The JVM keeps only the name of the error that has made a class unusable. */
    private static boolean isExhaustedInitializer(Throwable cause) {
        String message = cause instanceof ExceptionInInitializerError ? cause.getMessage() : null;
        return message != null && (message.contains("StackOverflowError") || message.contains("OutOfMemoryError"));
    }
}
