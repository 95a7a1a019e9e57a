package io.dsfm.ratis.node.release.stream;

/**
 * Decides when the live subscribers are told how far the stream has come without them. Such a round costs a message for
 * each, so the interval grows with their number. Within a burst of results, the round waits for its end.
 *
 * <p>Threading: the stream thread.
 */
final class ProgressSchedule {

    private static final long INTERVAL_NANOS_MIN = 200_000_000L;
    private static final long INTERVAL_NANOS_EACH = 5_000_000L;
    /** A burst has ended after the interval divided by this. */
    private static final int PAUSE_DIVISOR = 20;

    /** The results since the last round. */
    private long unreported;

    private long firstUnreportedNanos;
    private long lastUnreportedNanos;
    private long roundNanos;
    /** When the round before the last one started. */
    private long earlierRoundNanos;
    /** The interval that the size of the last round calls for. */
    private long roundIntervalNanos;

    void onResults(long count, long nowNanos) {
        if (unreported == 0) {
            firstUnreportedNanos = nowNanos;
        }
        unreported += count;
        lastUnreportedNanos = nowNanos;
    }

    /**
     * Starts a round if one is due.
     *
     * @param retained how many results the node retains. A subscriber must hear of its position while other nodes can
     *     still resume from there
     */
    boolean tryStartRound(int subscribers, long retained, long nowNanos) {
        long intervalNanos = unreported > retained / 4
                ? INTERVAL_NANOS_MIN
                : Math.max(INTERVAL_NANOS_MIN, subscribers * INTERVAL_NANOS_EACH);
        // Two rounds may share two intervals, so that a short pause in a burst does not delay the round at its end.
        boolean isTooSoon = Math.abs(nowNanos - earlierRoundNanos) < 2 * Math.min(intervalNanos, roundIntervalNanos);
        boolean hasPaused = nowNanos - lastUnreportedNanos >= intervalNanos / PAUSE_DIVISOR;
        boolean isOverdue = nowNanos - firstUnreportedNanos >= intervalNanos;
        if (unreported == 0 || isTooSoon || !(hasPaused || isOverdue)) {
            return false;
        }
        unreported = 0;
        earlierRoundNanos = roundNanos;
        roundNanos = nowNanos;
        roundIntervalNanos = intervalNanos;
        return true;
    }
}
