package io.dsfm.ratis.node.release;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.release.ReleaseEffects;
import io.dsfm.ratis.network.gateway.EntryTimer;
import io.dsfm.ratis.node.instance.Instance;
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
import org.jspecify.annotations.Nullable;

/**
 * Times the release pipeline, for metrics and traces. As a {@link ReleaseEffects} decorator, it measures on the leader the time
 * from append to release for each release level. It reports the earlier stages to {@link HopTimes} and {@link EntryTimes}.
 *
 * <p>Threading: the release thread; any thread reads the metrics. Results of one entry that are released in the same
 * turn are recorded together.
 */
public final class ReleaseTimer implements ReleaseEffects {

    private static final String METRIC = "release.time.";
    private static final String RESULTS = "release.results";

    private final ReleaseEffects next;
    private final ReleaseLevel groupLevel;
    private final List<Instance> instances;
    private final HopTimes hops = new HopTimes();
    private final Map<ReleaseLevel, LatencyHistogram> times = new EnumMap<>(ReleaseLevel.class);
    private final AtomicLong results = new AtomicLong();
    /** Null until a client asks for the timing of a request. */
    private volatile @Nullable EntryTimes entryTimes;

    private boolean isLeader;
    /** The entry of the results that are counted but not yet recorded. */
    private long index;

    private ReleaseLevel level;
    private int count;

    ReleaseTimer(ReleaseEffects next, ReleaseLevel groupLevel, List<Instance> instances) {
        this.next = next;
        this.groupLevel = groupLevel;
        this.level = groupLevel;
        this.instances = instances;
        for (ReleaseLevel each : ReleaseLevel.values()) {
            times.put(each, new LatencyHistogram());
        }
    }

    public void register(MetricRegistry metrics) {
        hops.register(metrics);
        times.forEach((each, histogram) -> metrics.register(METRIC + each.name().toLowerCase(Locale.ROOT), histogram));
        metrics.register(RESULTS, (Gauge<Long>) results::get);
    }

    /** The latencies while this node led, for each release level that had results. Any thread may call this. */
    public List<ReleaseTimes> counted() {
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

    /** Starts timing entries, if it has not already. Any thread may call this; only timed requests take the lock. */
    public synchronized EntryTimer entryTimer() {
        EntryTimes timed = entryTimes;
        if (timed == null) {
            long executedIndex = instances.stream()
                    .mapToLong(instance -> instance.progress().index())
                    .max()
                    .orElse(0);
            timed = new EntryTimes(hops::appendedNanos, executedIndex, System::nanoTime);
            entryTimes = timed;
        }
        return timed;
    }

    /** Called on the appending thread. */
    void onAppended(long appendedIndex, long nowNanos) {
        hops.onAppended(appendedIndex, nowNanos);
    }

    void onExecuted(long executedIndex, long nowNanos) {
        hops.executed.onReached(executedIndex, nowNanos);
    }

    void onCovered(long coveredIndex, long nowNanos) {
        hops.covered.onReached(coveredIndex, nowNanos);
    }

    void onCommitted(long commitIndex, long nowNanos) {
        hops.committed.onReached(commitIndex, nowNanos);
    }

    boolean isTracing() {
        return entryTimes != null;
    }

    /** Records how far a turn has come. Call it only if {@link #isTracing}. */
    void trace(long executedIndex, long commitIndex) {
        Objects.requireNonNull(entryTimes).onTurn(executedIndex, commitIndex);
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
