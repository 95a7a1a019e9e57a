package io.dsfm.ratis.node.release;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.release.ReleaseEffects;
import io.dsfm.ratis.proto.ReleaseTimes;
import io.dsfm.ratis.support.metrics.LatencyHistogram;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * A {@link ReleaseEffects} decorator that measures, on the leader, the time from append to release for each release
 * level.
 *
 * <p>Threading: the release thread; any thread reads the metrics. Results of one entry that are released in the same
 * turn are recorded together.
 */
final class ReleaseTimer implements ReleaseEffects {

    private static final String METRIC = "release.time.";
    private static final String RESULTS = "release.results";

    private final ReleaseEffects next;
    private final ReleaseLevel groupLevel;
    private final HopTimes hops;
    private final Map<ReleaseLevel, LatencyHistogram> times = new EnumMap<>(ReleaseLevel.class);
    private final AtomicLong results = new AtomicLong();
    private boolean isLeader;
    /** The entry of the results that are counted but not yet recorded. */
    private long index;

    private ReleaseLevel level;
    private int count;

    ReleaseTimer(ReleaseEffects next, ReleaseLevel groupLevel, HopTimes hops) {
        this.next = next;
        this.groupLevel = groupLevel;
        this.level = groupLevel;
        this.hops = hops;
        for (ReleaseLevel each : ReleaseLevel.values()) {
            times.put(each, new LatencyHistogram());
        }
    }

    void register(MetricRegistry metrics) {
        times.forEach((each, histogram) -> metrics.register(METRIC + each.name().toLowerCase(Locale.ROOT), histogram));
        metrics.register(RESULTS, (Gauge<Long>) results::get);
    }

    /** The histograms so far. Any thread may call this. */
    List<ReleaseTimes> counted() {
        List<ReleaseTimes> all = new ArrayList<>();
        times.forEach((each, histogram) -> {
            if (histogram.sumNanos() > 0) {
                all.add(ReleaseTimes.newBuilder()
                        .setRelease(io.dsfm.ratis.proto.ReleaseLevel.valueOf(each.name()))
                        .addAllBoundsNanos(
                                LongStream.of(histogram.boundsNanos()).boxed().toList())
                        .addAllCounts(LongStream.of(histogram.counts()).boxed().toList())
                        .build());
            }
        });
        return all;
    }

    void onLeader(boolean leads) {
        record();
        isLeader = leads;
    }

    @Override
    public void release(OutcomeRun run, boolean isProvisional) {
        next.release(run, isProvisional);
        if (isLeader && run.kind() == OutcomeKind.EXECUTED) {
            ReleaseLevel effective = ReleaseLevel.stricter(groupLevel, run.level());
            if (run.logIndex() != index || effective != level) {
                record();
                index = run.logIndex();
                level = effective;
            }
            count += run.size();
        }
    }

    /** Records the results released in this turn, after they have been flushed. */
    void record() {
        if (count > 0) {
            results.lazySet(results.getPlain() + count);
            long appendedNanos = hops.appendedNanos(index);
            if (appendedNanos != HopTimes.FORGOTTEN) {
                Objects.requireNonNull(times.get(level)).record(System.nanoTime() - appendedNanos, count);
            }
            count = 0;
        }
    }

    @Override
    public void confirm(OutcomeRun run) {
        next.confirm(run);
    }

    @Override
    public void revoke(Outcome outcome, boolean wasProvisional) {
        next.revoke(outcome, wasProvisional);
    }

    @Override
    public void abandon(Outcome outcome) {
        next.abandon(outcome);
    }

    @Override
    public void committed(OutcomeRun run) {
        next.committed(run);
    }
}
