package io.dsfm.ratis.embedded;

import io.dsfm.ratis.support.metrics.Exposition;
import io.dsfm.ratis.support.metrics.MetricFamily;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBucket;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.Quantile;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Copies one node's metrics into one Micrometer registry. It does so periodically, because a registry cannot ask for new
 * meters when it is read.
 *
 * <p>Threading: any thread; the lock guards the meters, and is not held while the node is read.
 */
final class MeterPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(MeterPublisher.class);
    private static final long PERIOD_MILLIS = 1000;

    private enum Kind {
        GAUGE,
        TIME_GAUGE,
        COUNTER,
        TIMER;

        /** A cumulative meter stays, since some registries would report its whole count again if it came back. */
        boolean isCumulative() {
            return this == COUNTER || this == TIMER;
        }
    }

    private record Id(Kind kind, String name, Tags tags, String description) {}

    /** A meter and its latest reading. Micrometer holds it weakly. */
    private static final class Series {
        private @Nullable Meter meter;
        private volatile double value;
        private volatile double totalSeconds;
    }

    private final EmbeddedNode node;
    private final MeterRegistry registry;
    private final ScheduledExecutorService timer;
    private final RateLimitedWarning failures = new RateLimitedWarning();
    private final Map<Id, Series> all = new HashMap<>();
    /** The gauges that the current refresh has not found yet. */
    private final Set<Id> absent = new HashSet<>();

    MeterPublisher(EmbeddedNode node, MeterRegistry registry) {
        this.node = node;
        this.registry = registry;
        this.timer = Executors.newSingleThreadScheduledExecutor(Daemons.shared(
                "metrics@" + node.config().group() + "/" + node.config().node()));
    }

    /** Registers the current metrics before it returns. */
    void start() {
        refresh();
        synchronized (this) {
            if (!timer.isShutdown()) {
                var unused = timer.scheduleWithFixedDelay(
                        this::refresh, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    private void refresh() {
        try {
            if (!timer.isShutdown()) {
                publish(node.readMetrics().join());
            }
        } catch (RuntimeException e) {
            if (!timer.isShutdown()) {
                warn("cannot read the metrics for Micrometer", e);
            }
        }
    }

    private void warn(String what, RuntimeException cause) {
        failures.log(LOG, Level.WARN, what, what + ": " + node + ", " + cause);
    }

    private synchronized void publish(Exposition metrics) {
        if (timer.isShutdown()) {
            return;
        }
        all.keySet().stream().filter(id -> !id.kind().isCumulative()).forEach(absent::add);
        metrics.forEach(this::publish);
        absent.forEach(id -> remove(all.remove(id)));
        absent.clear();
    }

    private void publish(MetricFamily family, DataPointSnapshot point) {
        String name = family.name().replaceFirst("_total$", "").replace('_', '.');
        String timeName = name.replaceFirst("\\.seconds$", ""); // a registry adds its own unit to a time
        String help = family.help();
        Tags tags = Tags.empty();
        for (Label label : point.getLabels()) {
            tags = tags.and(label.getName(), label.getValue());
        }
        if (point instanceof GaugeDataPointSnapshot gauge) {
            set(new Id(Kind.GAUGE, name, tags, help), gauge.getValue(), 0);
        } else if (point instanceof CounterDataPointSnapshot counter) {
            set(new Id(Kind.COUNTER, name, tags, help), counter.getValue(), 0);
        } else if (point instanceof HistogramDataPointSnapshot histogram) {
            set(new Id(Kind.TIMER, timeName, tags, help), (double) histogram.getCount(), histogram.getSum());
            long count = 0;
            for (ClassicHistogramBucket bucket : histogram.getClassicBuckets()) {
                count += bucket.getCount();
                Tags bounded = tags.and("le", text(bucket.getUpperBound()));
                set(new Id(Kind.COUNTER, timeName + ".histogram", bounded, help), (double) count, 0);
            }
        } else if (point instanceof SummaryDataPointSnapshot summary) {
            set(new Id(Kind.COUNTER, timeName + ".samples", tags, help), (double) summary.getCount(), 0);
            for (Quantile quantile : summary.getQuantiles()) {
                Tags ranked = tags.and("phi", text(quantile.getQuantile()));
                set(new Id(Kind.TIME_GAUGE, timeName + ".percentile", ranked, help), quantile.getValue(), 0);
            }
        }
    }

    private static String text(double number) {
        return Double.isInfinite(number)
                ? "+Inf"
                : BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }

    private void set(Id id, double value, double totalSeconds) {
        absent.remove(id);
        boolean isNew = !all.containsKey(id);
        Series series = all.computeIfAbsent(id, first -> new Series());
        series.value = value;
        series.totalSeconds = totalSeconds;
        if (isNew) {
            try {
                series.meter = register(id, series);
            } catch (RuntimeException e) { // the program has a meter of that name and another type
                warn("Micrometer rejects the meter " + id.name(), e);
            }
        }
    }

    private Meter register(Id id, Series series) {
        return switch (id.kind()) {
            case GAUGE ->
                Gauge.builder(id.name(), series, one -> one.value)
                        .tags(id.tags())
                        .description(id.description())
                        .register(registry);
            case TIME_GAUGE ->
                TimeGauge.builder(id.name(), series, TimeUnit.SECONDS, one -> one.value)
                        .tags(id.tags())
                        .description(id.description())
                        .register(registry);
            case COUNTER ->
                FunctionCounter.builder(id.name(), series, one -> one.value)
                        .tags(id.tags())
                        .description(id.description())
                        .register(registry);
            case TIMER ->
                FunctionTimer.builder(
                                id.name(), series, one -> (long) one.value, one -> one.totalSeconds, TimeUnit.SECONDS)
                        .tags(id.tags())
                        .description(id.description())
                        .register(registry);
        };
    }

    private void remove(Series series) {
        if (series.meter != null) {
            registry.remove(series.meter);
        }
    }

    /** Removes the meters before it returns, so that a restarted node can register the same names and tags. */
    synchronized void close() {
        timer.shutdown();
        try {
            all.values().forEach(this::remove);
        } catch (RuntimeException e) { // from one of the registry's listeners; the node must still stop
            warn("cannot remove the meters from Micrometer", e);
        }
        all.clear();
    }
}
