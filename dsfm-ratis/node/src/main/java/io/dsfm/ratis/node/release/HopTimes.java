package io.dsfm.ratis.node.release;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.metrics.LatencyHistogram;
import java.util.concurrent.atomic.AtomicLongArray;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/**
 * Measures the time from an entry's append on this node until it is executed, covered and committed.
 *
 * <p>Threading: the appending thread calls {@link #onAppended}, the release thread records, and any thread reads the
 * metrics.
 */
public final class HopTimes {

    /** The append time of an entry that is no longer tracked. */
    static final long FORGOTTEN = Long.MIN_VALUE;

    /** Exceeds the limit on entries in flight. */
    private static final int ENTRIES = 16_384;

    private static final long LONGEST_NANOS = 60_000_000_000L;

    private final AtomicLongArray indices = new AtomicLongArray(ENTRIES);
    private final AtomicLongArray appendedNanos = new AtomicLongArray(ENTRIES);
    private final Hop executed = new Hop();
    private final Hop covered = new Hop();
    private final Hop committed = new Hop();

    /** The latencies of one stage, and the last index recorded. */
    private static final class Hop {
        private final Histogram nanos = new AtomicHistogram(LONGEST_NANOS, 2);
        private final LatencyHistogram times = new LatencyHistogram();
        private long throughIndex;
    }

    void onAppended(long index, long nowNanos) {
        int slot = (int) (index & ENTRIES - 1);
        indices.set(slot, 0);
        appendedNanos.set(slot, nowNanos);
        indices.set(slot, index);
    }

    void onExecuted(long throughIndex, long nowNanos) {
        count(executed, throughIndex, nowNanos);
    }

    void onCovered(long throughIndex, long nowNanos) {
        count(covered, throughIndex, nowNanos);
    }

    void onCommitted(long throughIndex, long nowNanos) {
        count(committed, throughIndex, nowNanos);
    }

    private void count(Hop hop, long throughIndex, long nowNanos) {
        if (throughIndex <= hop.throughIndex) {
            return;
        }
        for (long index = Math.max(hop.throughIndex, throughIndex - ENTRIES) + 1; index <= throughIndex; index++) {
            int slot = (int) (index & ENTRIES - 1);
            long nanos = appendedNanos.get(slot);
            if (indices.get(slot) == index) {
                long took = Math.max(0, Math.min(nowNanos - nanos, LONGEST_NANOS));
                hop.nanos.recordValue(took);
                hop.times.record(took, 1);
            }
        }
        hop.throughIndex = throughIndex;
    }

    /** The append time of an entry, or {@link #FORGOTTEN}. */
    long appendedNanos(long index) {
        int slot = (int) (index & ENTRIES - 1);
        long nanos = appendedNanos.get(slot);
        return indices.get(slot) == index ? nanos : FORGOTTEN;
    }

    /** Registers each stage's histogram, median and 99th percentile. */
    public void register(MetricRegistry metrics) {
        register(metrics, "executed", executed);
        register(metrics, "covered", covered);
        register(metrics, "committed", committed);
    }

    private static void register(MetricRegistry metrics, String name, Hop hop) {
        metrics.register("hop.time." + name, hop.times);
        metrics.register("hop." + name + "P50Micros", (Gauge<Long>) () -> hop.nanos.getValueAtPercentile(50) / 1_000);
        metrics.register("hop." + name + "P99Micros", (Gauge<Long>) () -> hop.nanos.getValueAtPercentile(99) / 1_000);
    }
}
