package io.dsfm.check.project;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the user's code in stack traces. */
public final class ApplicationFrames {

    /** The name of the class loader of an {@link ApplicationClassPath}. */
    private static final String LOADER = "application";

    private static final int FRAMES_SHOWN = 3;

    private ApplicationFrames() {}

    /** Returns an exception and where it was thrown. */
    public static String describe(Throwable thrown) {
        return thrown + innermost(thrown.getStackTrace());
    }

    /** Returns the innermost frames of the user's code, each after a comma. */
    public static String innermost(StackTraceElement[] stack) {
        return of(stack)
                .limit(FRAMES_SHOWN)
                .map(frame -> ", at " + frame.getClassName() + "." + frame.getMethodName() + "(" + frame.getFileName()
                        + ":" + frame.getLineNumber() + ")")
                .collect(Collectors.joining());
    }

    /** Whether the user's code is in a call of {@link System#exit}. */
    public static boolean isExiting(StackTraceElement[] stack) {
        boolean isInExit = Stream.of(stack)
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
        return isInExit && of(stack).findAny().isPresent();
    }

    private static Stream<StackTraceElement> of(StackTraceElement[] stack) {
        return Stream.of(stack)
                .filter(frame -> LOADER.equals(frame.getClassLoaderName()))
                .filter(frame -> !frame.getClassName().startsWith("io.dsfm.service."));
    }
}
