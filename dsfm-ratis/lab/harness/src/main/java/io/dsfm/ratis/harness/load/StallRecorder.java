package io.dsfm.ratis.harness.load;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Records how long the requests of an open loop wait, and how long no answer arrives, in total and per period.
 *
 * <p>A request waits from its due time until it is answered or fails, and counts in the period in which that happens. A
 * stall is a gap of more than {@link #STALL_NANOS} between two successive answers. A failure is not an answer.
 *
 * <p>Threading: thread-safe.
 */
public final class StallRecorder {

    /** The longest gap between answers that is not a stall. */
    public static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int DIGITS = 3;

    /**
     * What clients saw during a period.
     *
     * @param longestWaitNanos the longest wait of a request, or the stall at the end of the period if that is longer
     * @param stalledNanos the sum of the stalls, each at its full length
     * @param failed the requests that failed
     */
    public record Period(long beginNanos, long endNanos, long longestWaitNanos, long stalledNanos, long failed) {

        private Period and(Period next) {
            return new Period(
                    beginNanos,
                    next.endNanos,
                    Math.max(longestWaitNanos, next.longestWaitNanos),
                    stalledNanos + next.stalledNanos,
                    failed + next.failed);
        }
    }

    private final Histogram waits = new Histogram(DIGITS);
    private Period total;
    private long lastAnswerNanos;
    private long newestAnsweredDueNanos;

    // The current period, which began at the end of the total.
    private long longestWaitNanos;
    private long stalledNanos;
    private long failed;

    /** Begins the first period. */
    public StallRecorder(long startNanos) {
        total = new Period(startNanos, startNanos, 0, 0, 0);
        lastAnswerNanos = startNanos;
        newestAnsweredDueNanos = startNanos - 1;
    }

    public synchronized void record(long dueNanos, long nowNanos, boolean isAnswered) {
        long waitNanos = Math.max(0, nowNanos - dueNanos);
        waits.recordValue(waitNanos);
        longestWaitNanos = Math.max(longestWaitNanos, waitNanos);
        if (!isAnswered) {
            failed++;
            return;
        }
        long gapNanos = nowNanos - lastAnswerNanos; // negative if another thread read the clock later, but came first
        if (gapNanos > STALL_NANOS) {
            stalledNanos += gapNanos;
        }
        lastAnswerNanos += Math.max(0, gapNanos);
        newestAnsweredDueNanos += Math.max(0, dueNanos - newestAnsweredDueNanos);
    }

    /** Whether a request that was due at or after this time has been answered. */
    public synchronized boolean hasAnsweredSince(long dueNanos) {
        return newestAnsweredDueNanos - dueNanos >= 0;
    }

    /** Ends the current period and begins the next. A stall that is still going on is split between them. */
    public synchronized Period endPeriod(long nowNanos) {
        long gapNanos = nowNanos - lastAnswerNanos;
        if (gapNanos > STALL_NANOS) {
            stalledNanos += gapNanos;
            longestWaitNanos = Math.max(longestWaitNanos, gapNanos);
            lastAnswerNanos = nowNanos;
        }
        Period period = new Period(total.endNanos(), nowNanos, longestWaitNanos, stalledNanos, failed);
        total = total.and(period);
        longestWaitNanos = 0;
        stalledNanos = 0;
        failed = 0;
        return period;
    }

    /** All periods that have ended, as one. */
    public synchronized Period total() {
        return total;
    }

    /** The waits of all requests so far, in nanoseconds. */
    public synchronized Histogram waits() {
        return waits.copy();
    }
}
