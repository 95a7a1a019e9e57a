package io.dsfm.ratis.support.disk;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The usual time of a write with its fsync: the median of the last few samples, so that a spike does not count.
 *
 * <p>Threading: the thread of the {@link DiskWatch}.
 */
final class SyncTimes {

    private static final int SAMPLES = 5;

    private final List<DiskCalls> writers;
    private final long[] seen;
    private final long[] samples = new long[SAMPLES];
    private int next;

    SyncTimes(List<DiskCalls> writers) {
        this.writers = writers;
        this.seen = new long[writers.size()];
    }

    /** Samples the calls that have ended since the last time, and returns the median. */
    long sampleMillis() {
        for (int i = 0; i < seen.length; i++) {
            long ended = writers.get(i).ended();
            if (ended != seen[i]) {
                seen[i] = ended;
                samples[next] = writers.get(i).lastNanos();
                next = (next + 1) % SAMPLES;
            }
        }
        long[] sorted = samples.clone();
        Arrays.sort(sorted);
        return TimeUnit.NANOSECONDS.toMillis(sorted[SAMPLES / 2]);
    }
}
