package io.dsfm.ratis.harness.load;

import org.HdrHistogram.Histogram;

/**
 * The performance of one system under one load.
 *
 * @param latencies the latency of every result in nanoseconds, including results that arrived after the end
 * @param seconds duration of the load
 * @param due requests scheduled; equal to {@code sent} in a closed loop
 * @param sent requests sent
 * @param inTime results received within {@code seconds}
 * @param failed requests that failed
 * @param unanswered requests still in flight when the generator stopped waiting
 */
public record Measurement(
        Histogram latencies, double seconds, long due, long sent, long inTime, long failed, long unanswered) {

    /** The fraction of results that must arrive in time for a rate to count as sustained. */
    private static final double SUSTAINED = 0.9;

    public double perSecond() {
        return inTime / seconds;
    }

    /** Whether every scheduled request succeeded, and nearly all of them before the end. */
    public boolean isSustained() {
        return sent == due && failed == 0 && unanswered == 0 && inTime >= SUSTAINED * due;
    }
}
