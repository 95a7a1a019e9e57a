package io.dsfm.ratis.raft.server;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;
import org.apache.ratis.thirdparty.com.codahale.metrics.Reservoir;
import org.apache.ratis.thirdparty.com.codahale.metrics.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * An HdrHistogram reservoir for Ratis's timers. It covers the last one to two minutes, or the time since the last read
 * if reads are less frequent. Ratis's default reservoir keeps samples in a sorted map, which cost a quarter of the CPU
 * time of a single request.
 *
 * <p>Threading: any thread; recording neither locks nor allocates.
 */
final class HdrReservoir implements Reservoir {

    private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int DIGITS = 2;

    private volatile Histogram current = new AtomicHistogram(LONGEST_NANOS, DIGITS);
    /** Guarded by this. */
    private @Nullable Histogram previous;
    /** Guarded by this. */
    private long currentSinceNanos = System.nanoTime();

    @Override
    public void update(long nanos) {
        current.recordValue(Math.max(0, Math.min(nanos, LONGEST_NANOS)));
    }

    @Override
    public int size() {
        return getSnapshot().size();
    }

    @Override
    public synchronized Snapshot getSnapshot() {
        return snapshot(System.nanoTime());
    }

    synchronized Snapshot snapshot(long nowNanos) {
        if (nowNanos - currentSinceNanos >= PERIOD_NANOS) {
            previous = current;
            current = new AtomicHistogram(LONGEST_NANOS, DIGITS);
            currentSinceNanos = nowNanos;
        }
        Histogram times = current.copy();
        if (previous != null) {
            times.add(previous);
        }
        return new Times(times);
    }

    private static final class Times extends Snapshot {

        private final Histogram times;

        private Times(Histogram times) {
            this.times = times;
        }

        @Override
        public double getValue(double quantile) {
            return times.getValueAtPercentile(quantile * 100);
        }

        @Override
        public long[] getValues() {
            long[] values = new long[size()];
            int next = 0;
            for (var value : times.recordedValues()) {
                for (long i = value.getCountAddedInThisIterationStep(); i > 0 && next < values.length; i--) {
                    values[next++] = value.getValueIteratedTo();
                }
            }
            return values;
        }

        @Override
        public int size() {
            return (int) Math.min(Integer.MAX_VALUE, times.getTotalCount());
        }

        @Override
        public long getMax() {
            return times.getMaxValue();
        }

        @Override
        public double getMean() {
            return times.getMean();
        }

        @Override
        public long getMin() {
            return times.getMinValue();
        }

        @Override
        public double getStdDev() {
            return times.getStdDeviation();
        }

        @Override
        public void dump(OutputStream output) {
            PrintStream text = new PrintStream(output, false, StandardCharsets.UTF_8);
            times.outputPercentileDistribution(text, 1.0);
            text.flush();
        }
    }
}
