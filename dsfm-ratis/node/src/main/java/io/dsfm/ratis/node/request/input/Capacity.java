package io.dsfm.ratis.node.request.input;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Estimates the average time per result while there is work. It ignores the longest samples, so that a pause does not pass
 * for slow calls.
 *
 * <p>Threading: one thread at a time.
 */
final class Capacity {

    /** A sample covers at least this much busy time. */
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The average covers about this much, because cheap and costly calls come in runs. */
    private static final long AVERAGED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final int OUTLIERS = 2;

    private record Sample(long results, long nanos) {
        static final Sample NONE = new Sample(0, 0);

        Sample plus(Sample other) {
            return new Sample(results + other.results, nanos + other.nanos);
        }
    }

    /** Newest first. */
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    private Sample counted = Sample.NONE;
    private long openResults;
    private long openNanos;

    void onResults(long results, long busyNanos) {
        openResults += results;
        openNanos += busyNanos;
        if (openNanos >= SAMPLE_NANOS) {
            samples.addFirst(new Sample(openResults, openNanos));
            openResults = 0;
            openNanos = 0;
            average();
        }
    }

    private void average() {
        List<Sample> recent = new ArrayList<>();
        for (Sample sample : samples) {
            recent.add(sample);
            counted = recent.stream()
                    .sorted(Comparator.comparingLong(Sample::nanos).reversed())
                    .skip(OUTLIERS)
                    .reduce(Sample.NONE, Sample::plus);
            if (counted.nanos() >= AVERAGED_NANOS) {
                break;
            }
        }
        while (samples.size() > recent.size()) {
            samples.removeLast();
        }
    }

    /** The next calls may be of another kind. */
    void forget() {
        samples.clear();
        counted = Sample.NONE;
        openResults = 0;
        openNanos = 0;
    }

    /** The time per result, or 0 if it is unknown. Cheap calls never complete their sample, so the open one counts too. */
    double nanosPerResult() {
        return counted.results() == 0 ? 0 : (double) (counted.nanos() + openNanos) / (counted.results() + openResults);
    }
}
