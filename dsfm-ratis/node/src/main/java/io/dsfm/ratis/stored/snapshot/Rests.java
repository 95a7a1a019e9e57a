package io.dsfm.ratis.stored.snapshot;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long a background writer sleeps between its steps. A thread that never sleeps uses up whole time slices, and on
 * busy cores a request waits for one at each of its hand-offs. A lower priority would not help, because the JVM ignores it on Linux.
 *
 * <p>Threading: the writer's thread. No clock.
 */
final class Rests {

    /** The writer gets about a fifth of a core. */
    static final int REST_PER_WORK = 4;

    /** A long step has mostly waited, for the disk or for a core. */
    static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    /** The state machine copies what it modifies while its view is open, so the view must not stay open much longer. */
    static final long TOTAL_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private long totalNanos;

    /** Returns how long to sleep after a step that took this long. */
    long nanosAfter(long workNanos) {
        return Math.min(Math.min(REST_PER_WORK * workNanos, REST_NANOS_MAX), Math.max(0, TOTAL_NANOS_MAX - totalNanos));
    }

    /** A sleep can take longer than it was meant to. */
    void onRested(long nanos) {
        totalNanos += nanos;
    }

    long totalNanos() {
        return totalNanos;
    }
}
