package io.dsfm.ratis.client;

import java.util.concurrent.TimeUnit;

/**
 * Paces a session while its group is overloaded. A refusal shrinks the window to the requests that the leader has taken, and each
 * outcome widens it by one. The other requests stay unsent, so the client knows that they were not executed.
 *
 * <p>Threading: single-threaded; reads no clock.
 */
final class CongestionWindow {

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How long the leader's estimate of its lag applies. While the overload lasts, further refusals renew it. */
    private static final long ESTIMATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The most that is added to the estimate. A larger margin would give up requests that could still succeed. */
    private static final long MARGIN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final Backoff backoff = new Backoff(LONGEST_PAUSE_NANOS);
    private long size = Long.MAX_VALUE;
    private long pausedUntilNanos;
    private long neededNanos;
    private long estimatedUntilNanos;

    /** The longest latency of a call that has missed its deadline during this overload. */
    private long missedNanos;

    /** The leader has refused the request after {@code taken} unsettled ones, and needs {@code lagNanos} for one that it takes. */
    void onOverload(long taken, long lagNanos, long nowNanos) {
        size = Math.max(1, Math.min(size, taken));
        if (!isOverloaded(nowNanos)) {
            missedNanos = 0;
        }
        if (pausedUntilNanos <= nowNanos) {
            pausedUntilNanos = nowNanos + backoff.nextNanos();
        }
        neededNanos = lagNanos + Math.min(lagNanos / 2, MARGIN_NANOS_MAX);
        estimatedUntilNanos = nowNanos + ESTIMATE_NANOS;
    }

    /** A request has its outcome, this long after it was sent. A quick one shows that the estimate is outdated. */
    void onOutcome(long latencyNanos) {
        if (size < Long.MAX_VALUE) {
            size++;
            backoff.reset();
            neededNanos = Math.min(neededNanos, 2 * latencyNanos + MARGIN_NANOS_MAX);
        }
    }

    /** A call was answered after its deadline, this long after it was sent. */
    void onLateResult(long latencyNanos) {
        missedNanos = Math.max(missedNanos, latencyNanos);
    }

    boolean isOverloaded(long nowNanos) {
        return nowNanos < estimatedUntilNanos;
    }

    /** Whether a request may follow this many unsettled ones. */
    boolean admits(long ahead) {
        return ahead < size;
    }

    long pausedUntilNanos() {
        return pausedUntilNanos;
    }

    /**
     * Whether a request that is sent now would be executed, but answered only after its deadline. The leader's estimate leaves out the
     * network and the spread of latencies, which late results show. A doubtful request is given up only if others can take its place.
     *
     * @param waiting how many later requests are unsent
     */
    boolean isTooLate(long deadlineNanos, int waiting, long nowNanos) {
        long doubtfulNanos = waiting >= size ? missedNanos + missedNanos / 2 : 0;
        return isOverloaded(nowNanos) && deadlineNanos - nowNanos < Math.max(neededNanos, doubtfulNanos);
    }
}
