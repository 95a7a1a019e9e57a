package io.dsfm.service.guard;

import java.util.stream.BaseStream;

/**
 * The methods that the application's classes call once {@link GuardTransformer} has rewritten them. Outside a call, they
 * change nothing.
 *
 * <p>Threading: any thread.
 */
public final class Guard {

    static final Object LOCK = new Object();

    /** The number of attempts that are being stopped. Written under {@link #LOCK}. */
    static volatile int stopping;

    /** Counts the method entries of all threads. It only schedules stack probes, so updates may be lost. */
    static int entries;

    private Guard() {}

    /** A method begins. */
    public static void enter() {
        entries++;
        if (stopping != 0) {
            throwIfStopped();
        }
    }

    /** A loop repeats. */
    public static void poll() {
        if (stopping != 0) {
            throwIfStopped();
        }
    }

    /** A catch or finally block begins, or an exception is about to reach code that may swallow it. */
    public static void onCaught(Object thrown) {
        Attempt attempt = Attempt.current();
        if (attempt != null) {
            attempt.onCaught((Throwable) thrown);
        }
    }

    /** A class initializer begins. If it were stopped, the class would be unusable until the JVM exits. */
    public static void enterInitializer() {
        Attempt attempt = Attempt.current();
        if (attempt != null) {
            attempt.enterInitializer();
        }
    }

    /** A class initializer returns or throws. */
    public static void leaveInitializer() {
        Attempt attempt = Attempt.current();
        if (attempt != null) {
            attempt.leaveInitializer();
        }
    }

    /** Replaces {@link System#exit}. */
    public static void exit(int status) {
        exit(Runtime.getRuntime(), status);
    }

    /** Replaces {@link Runtime#exit}. */
    public static void exit(Runtime runtime, int status) {
        if (!tryStopInsteadOfExit()) {
            runtime.exit(status);
        }
    }

    /** Replaces {@link Runtime#halt}. */
    public static void halt(Runtime runtime, int status) {
        if (!tryStopInsteadOfExit()) {
            runtime.halt(status);
        }
    }

    /** Keeps a call on its thread, where it can use its tables and can be stopped. */
    public static Object sequential(Object stream) {
        return Attempt.current() == null ? stream : ((BaseStream<?, ?>) stream).sequential();
    }

    private static boolean tryStopInsteadOfExit() {
        Attempt attempt = Attempt.current();
        if (attempt != null) {
            attempt.onExit();
        }
        return attempt != null;
    }

    private static void throwIfStopped() {
        Attempt attempt = Attempt.current();
        if (attempt != null) {
            attempt.throwIfStopped();
        }
    }
}
