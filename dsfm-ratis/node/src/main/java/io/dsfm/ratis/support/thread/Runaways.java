package io.dsfm.ratis.support.thread;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * The threads of this process whose call was told to stop, and has not. Java cannot end such a thread, so only the end of the
 * process frees the memory that it holds or keeps allocating.
 *
 * <p>Threading: any thread.
 */
public final class Runaways {

    private static final Map<Thread, BooleanSupplier> IS_STILL_IN_CALL = new ConcurrentHashMap<>();

    private Runaways() {}

    public static void add(Thread thread, BooleanSupplier isStillInCall) {
        forgetEnded();
        IS_STILL_IN_CALL.put(thread, isStillInCall);
    }

    public static boolean exist() {
        forgetEnded();
        return !IS_STILL_IN_CALL.isEmpty();
    }

    private static void forgetEnded() {
        IS_STILL_IN_CALL.values().removeIf(isStillInCall -> !isStillInCall.getAsBoolean());
    }
}
