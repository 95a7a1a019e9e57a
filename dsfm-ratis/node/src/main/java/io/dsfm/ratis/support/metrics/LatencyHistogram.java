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
 * <p>Threading: one thread at a time calls {@link #record}; any thread may call the rest. Recording does not allocate.
 */
public final class LatencyHistogram implements Metric, Counting {

    /** From 10 µs to 7 s. */
    private static final long[] BOUNDS_NANOS = decades(1_000, 6, 10, 15, 20, 30, 50, 70);
    /** From 1 µs to 50 s. */
    private static final long[] WIDE_BOUNDS_NANOS = decades(100, 8, 10, 25, 50);

    /** Inclusive upper bounds. One more bucket takes everything above. */
    private final long[] boundsNanos;

    private final AtomicLongArray counts;
    private final AtomicLong sumNanos = new AtomicLong();

    /** Creates a histogram for the latencies of requests. */
    public LatencyHistogram() {
        this(BOUNDS_NANOS);
    }

    private LatencyHistogram(long[] boundsNanos) {
        this.boundsNanos = boundsNanos;
        this.counts = new AtomicLongArray(boundsNanos.length + 1);
    }

    /** Creates a histogram with a wider range and fewer buckets, for a metric with many label values. */
    public static LatencyHistogram wide() {
        return new LatencyHistogram(WIDE_BOUNDS_NANOS);
    }

    private static long[] decades(long firstUnitNanos, int decades, long... steps) {
        return LongStream.iterate(firstUnitNanos, unit -> unit * 10)
                .limit(decades)
                .flatMap(unit -> Arrays.stream(steps).map(step -> step * unit))
                .toArray();
    }

    public void record(long nanos, int times) {
        int bucket = bucketOf(nanos);
        counts.lazySet(bucket, counts.getPlain(bucket) + times);
        sumNanos.lazySet(sumNanos.getPlain() + nanos * times);
    }

    /** Like {@link #record}, for a histogram that several threads record in. */
    public void recordConcurrently(long nanos) {
        counts.incrementAndGet(bucketOf(nanos));
        sumNanos.addAndGet(nanos);
    }

    private int bucketOf(long nanos) {
        int found = Arrays.binarySearch(boundsNanos, nanos);
        return found >= 0 ? found : -found - 1;
    }

    /** Returns the inclusive upper bounds of all buckets except the last, which is unbounded. */
    public long[] boundsNanos() {
        return boundsNanos.clone();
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
