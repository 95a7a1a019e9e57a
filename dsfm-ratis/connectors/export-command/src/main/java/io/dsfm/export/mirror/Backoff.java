package io.dsfm.export.mirror;

import io.dsfm.export.SinkException;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether and when to retry, by the rules of the event export.
 *
 * <p>Threading: one thread.
 */
final class Backoff {

    private static final long FIRST_MILLIS = 100;
    private static final long LONGEST_MILLIS = 2_000;

    /** A denial at the start is a wrong setting. A later one may be a rotation, or an outage of a token's issuer. */
    private static final long DENIED_MILLIS = 60_000;

    private long waitMillis;
    /** Since when every attempt was denied. */
    private @Nullable Long deniedMillis;

    boolean isFinal(SinkException failure, boolean hasStarted) {
        if (failure.isDenied()) {
            return isDenialFinal(hasStarted);
        }
        deniedMillis = null;
        return failure.kind() == SinkException.Kind.PERMANENT;
    }

    boolean isDenialFinal(boolean hasStarted) {
        if (deniedMillis == null) {
            deniedMillis = MirrorProgress.nowMillis();
        }
        return !hasStarted || MirrorProgress.nowMillis() - deniedMillis >= DENIED_MILLIS;
    }

    long nextWaitMillis() {
        waitMillis = Math.min(LONGEST_MILLIS, Math.max(FIRST_MILLIS, 2 * waitMillis));
        return waitMillis;
    }

    void onSuccess() {
        waitMillis = 0;
        deniedMillis = null;
    }
}
