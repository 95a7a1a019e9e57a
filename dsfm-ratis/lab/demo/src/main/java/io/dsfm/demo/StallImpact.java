package io.dsfm.demo;

import io.dsfm.ratis.harness.load.Interval;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.harness.process.PeriodicPauses.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Measures whether pausing instances delayed results. A busy machine causes delays at any time, so the intervals during
 * pauses are compared with the other intervals of the same run.
 *
 * @param paused the intervals that lie entirely within a pause
 * @param unpaused the intervals that overlap no pause
 */
record StallImpact(List<Interval> paused, List<Interval> unpaused) {

    /**
     * The latency that indicates waiting. If results wait for a paused instance, an order that is due during a pause
     * waits 50 ms or more on average.
     */
    private static final long MIN_WAIT_NANOS = 25_000_000;

    /**
     * Classifies the intervals of a run.
     *
     * @param startNanos the start of the run, on the same clock as {@code pauses}
     */
    static StallImpact of(List<Interval> intervals, long startNanos, List<Span> pauses) {
        List<Interval> paused = new ArrayList<>();
        List<Interval> unpaused = new ArrayList<>();
        for (Interval interval : intervals) {
            long begin = startNanos + interval.number() * LatencyRecorder.INTERVAL_NANOS;
            long end = begin + LatencyRecorder.INTERVAL_NANOS;
            if (interval.due() == 0) {
                continue;
            }
            if (pauses.stream().anyMatch(span -> begin - stoppedNanos(span) >= 0 && end - span.endNanos() <= 0)) {
                paused.add(interval);
            } else if (pauses.stream().allMatch(span -> end - span.beginNanos() <= 0 || begin - span.endNanos() >= 0)) {
                unpaused.add(interval);
            }
        }
        return new StallImpact(List.copyOf(paused), List.copyOf(unpaused));
    }

    /** The time by which the instances were certainly suspended. The signal arrives some time after the span begins. */
    private static long stoppedNanos(Span span) {
        return span.endNanos() - 2 * LatencyRecorder.INTERVAL_NANOS;
    }

    /** The typical latency of orders that were due during a pause; 0 if there were none. */
    long pausedNanos() {
        return median(paused, Interval::p50Nanos);
    }

    /** The typical latency of orders that were due between pauses. */
    long unpausedNanos() {
        return median(unpaused, Interval::p50Nanos);
    }

    /** Whether latency during pauses is high enough to suggest that results waited for the paused instances. */
    boolean isDelayed() {
        return pausedNanos() > MIN_WAIT_NANOS;
    }

    /** Whether latency during pauses is clearly higher than between them, which rules out a busy machine. */
    boolean isHeld() {
        return pausedNanos() - unpausedNanos() > Math.max(MIN_WAIT_NANOS, unpausedNanos() / 2);
    }

    /** Whether the p99 latency exceeds the limit during most pauses, but not between them. */
    boolean isSlowed(long limitNanos) {
        return median(paused, Interval::p99Nanos) > limitNanos && median(unpaused, Interval::p99Nanos) <= limitNanos;
    }

    private static long median(List<Interval> intervals, ToLongFunction<Interval> latency) {
        long[] sorted = intervals.stream().mapToLong(latency).sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[sorted.length / 2];
    }
}
