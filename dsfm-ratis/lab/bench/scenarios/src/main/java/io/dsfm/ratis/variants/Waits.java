package io.dsfm.ratis.variants;

import org.HdrHistogram.Histogram;

/** How long the requests of one or more runs waited for their results, counted from their due times. */
record Waits(Histogram nanos) {

    private static final double NANOS_PER_MILLI = 1e6;

    double millisAt(double percentile) {
        return nanos.getValueAtPercentile(percentile) / NANOS_PER_MILLI;
    }

    double medianMillis() {
        return millisAt(50);
    }

    /** The 99.9th percentile. */
    double tailMillis() {
        return millisAt(99.9);
    }

    double longestMillis() {
        return millisAt(100);
    }

    Waits and(Waits other) {
        Histogram both = new Histogram(nanos.getNumberOfSignificantValueDigits());
        both.add(nanos);
        both.add(other.nanos);
        return new Waits(both);
    }
}
