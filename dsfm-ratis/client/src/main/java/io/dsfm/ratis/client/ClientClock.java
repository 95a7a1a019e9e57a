package io.dsfm.ratis.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The client's monotonic clock, in nanoseconds. Always positive, so times can be compared directly. */
final class ClientClock {

    /** Later than any real time. */
    static final long NEVER = Long.MAX_VALUE;

    private static final long ORIGIN_NANOS = System.nanoTime() - 1;

    private ClientClock() {}

    static long nanos() {
        return System.nanoTime() - ORIGIN_NANOS;
    }

    /** Returns now plus {@code duration}. Saturates at {@link #NEVER}, and treats a negative duration as zero. */
    static long after(Duration duration) {
        long now = nanos();
        if (duration.isNegative()) {
            return now;
        }
        long nanos = TimeUnit.NANOSECONDS.convert(duration); // saturates
        return nanos < NEVER - now ? now + nanos : NEVER;
    }
}
