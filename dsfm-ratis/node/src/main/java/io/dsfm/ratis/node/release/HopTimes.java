package io.dsfm.ratis.node.release;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.support.metrics.LatencyHistogram;
import java.util.concurrent.atomic.AtomicLongArray;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/**
 * Measures the time from an entry's append on this node until it is executed, covered and committed.
 *
 * <p>Threading: the appending thread calls {@link #onAppended}, the release thread records, and any thread reads the
 * metrics.
 */
final class HopTimes {

    /** The append time of an entry that is no longer tracked. */
    static final long FORGOTTEN = Long.MIN_VALUE;

    /** Exceeds the limit on entries in flight. */
    static final int ENTRIES = 16_384;

    private static final long LONGEST_NANOS = 60_000_000_000L;

    private final AtomicLongArray indices = new AtomicLongArray(ENTRIES);
    private final AtomicLongArray appendedNanos = new AtomicLongArray(ENTRIES);
    final Hop executed = new Hop();
    final Hop covered = new Hop();
    final Hop committed = new Hop();

    /** The latencies of one stage, and the last index recorded. */
    final class Hop {
        private final Histogram nanos = new AtomicHistogram(LONGEST_NANOS, 2);
        private final LatencyHistogram times = new LatencyHistogram();
        private long throughIndex;

        void onReached(long reachedIndex, long nowNanos) {
            if (reachedIndex <= throughIndex) {
                return;
            }
            for (long index = Math.max(throughIndex, reachedIndex - ENTRIES) + 1; index <= reachedIndex; index++) {
                long sinceNanos = appendedNanos(index);
                if (sinceNanos != FORGOTTEN) {
                    long took = Math.max(0, Math.min(nowNanos - sinceNanos, LONGEST_NANOS));
                    nanos.recordValue(took);
                    times.record(took, 1);
                }
            }
            throughIndex = reachedIndex;
        }
    }

    void onAppended(long index, long nowNanos) {
        int slot = (int) (index & ENTRIES - 1);
        indices.set(slot, 0);
        appendedNanos.set(slot, nowNanos);
        indices.set(slot, index);
    }

    /** The append time of an entry, or {@link #FORGOTTEN}. */
    long appendedNanos(long index) {
        int slot = (int) (index & ENTRIES - 1);
        long nanos = appendedNanos.get(slot);
        return indices.get(slot) == index ? nanos : FORGOTTEN;
    }

    void register(MetricRegistry metrics) {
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
