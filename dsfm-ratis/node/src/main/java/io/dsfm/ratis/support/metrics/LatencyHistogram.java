package io.dsfm.ratis.support.metrics;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Metric;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.LongStream;

/**
 * A cumulative latency histogram with fixed buckets.
 *
 * <p>Threading: one thread at a time records, without allocating; any thread reads.
 */
public final class LatencyHistogram implements Metric, Counting {

    private static final long[] STEPS = {10, 15, 20, 30, 50, 70};
    private static final int DECADES = 6;

    /** Inclusive upper bounds from 10 µs to 7 s. One more bucket takes everything above. */
    private static final long[] BOUNDS_NANOS = LongStream.iterate(1_000, unit -> unit * 10)
            .limit(DECADES)
            .flatMap(unit -> Arrays.stream(STEPS).map(step -> step * unit))
            .toArray();

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_NANOS.length + 1);
    private final AtomicLong sumNanos = new AtomicLong();

    public void record(long nanos, int times) {
        int found = Arrays.binarySearch(BOUNDS_NANOS, nanos);
        int bucket = found >= 0 ? found : -found - 1;
        counts.lazySet(bucket, counts.getPlain(bucket) + times);
        sumNanos.lazySet(sumNanos.getPlain() + nanos * times);
    }

    /** Returns the inclusive upper bounds of all buckets except the last, which is unbounded. */
    public static long[] boundsNanos() {
        return BOUNDS_NANOS.clone();
    }

    public long[] counts() {
        long[] copy = new long[counts.length()];
        Arrays.setAll(copy, counts::get);
        return copy;
    }

    public long sumNanos() {
        return sumNanos.get();
    }

    @Override
    public long getCount() {
        return Arrays.stream(counts()).sum();
    }
}
