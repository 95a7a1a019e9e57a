package io.dsfm.ratis.metrics;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.metrics.NodeMetric.Kind;
import io.prometheus.metrics.config.PrometheusProperties;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Quantile;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Unit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the metric values for one scrape and writes them in the Prometheus or OpenMetrics text format.
 *
 * <p>Threading: one thread.
 */
public final class Exposition {

    private static final String TOTAL = "_total";
    private static final double NANOS = 1e-9;
    private static final ExpositionFormats FORMATS = ExpositionFormats.init(PrometheusProperties.get());

    private final Labels common;
    private final Map<String, Family> families = new TreeMap<>();

    private record Family(Kind kind, String help, List<DataPointSnapshot> points) {}

    /** The response to a scrape. */
    public record Page(String contentType, byte[] body) {}

    /** Creates an empty exposition that labels every value with the group and node. */
    public Exposition(String group, String node) {
        common = Labels.of("group", group, "node", node);
    }

    /** Adds the metrics in a node's registry that have a {@link NodeMetric}. */
    public void add(MetricRegistry registry) {
        registry.getMetrics().forEach((name, registered) -> {
            NodeMetric metric = NodeMetric.of(name);
            if (metric != null) {
                add(metric, name.substring(metric.source().length()), registered);
            }
        });
    }

    private void add(NodeMetric metric, String labelValue, Metric registered) {
        if (registered instanceof LatencyHistogram histogram) {
            Labels labels = labels(metric.label(), labelValue);
            add(metric.metricName(), metric.kind(), metric.help(), point(histogram, labels));
        } else if (registered instanceof Gauge<?> gauge && gauge.getValue() instanceof Number number) {
            add(metric, labelValue, number.doubleValue());
        } else if (registered instanceof Counting counting) {
            add(metric, labelValue, (double) counting.getCount());
        }
    }

    /** Adds a value. {@code labelValue} is ignored if the metric has no label. */
    public void add(NodeMetric metric, String labelValue, double value) {
        add(metric, labelValue, value, Map.of());
    }

    public void add(NodeMetric metric, String labelValue, double value, Map<String, String> more) {
        Labels labels = labels(metric.label(), labelValue);
        for (Map.Entry<String, String> label : more.entrySet()) {
            labels = labels.add(label.getKey(), label.getValue());
        }
        add(metric.metricName(), metric.kind(), metric.help(), value * metric.factor(), labels);
    }

    /** Adds a summary with the median and 99th percentile of a duration. */
    public void add(NodeMetric metric, String labelValue, long count, long medianNanos, long p99Nanos) {
        Labels labels = labels(metric.label(), labelValue);
        addTimes(metric.metricName(), metric.help(), count, (double) medianNanos, (double) p99Nanos, labels);
    }

    /** Adds a summary with a count and a total duration. */
    public void addTotal(NodeMetric metric, String labelValue, long count, long nanos) {
        Labels labels = labels(metric.label(), labelValue);
        var total = SummaryDataPointSnapshot.builder().count(count).sum(nanos * NANOS);
        add(
                metric.metricName(),
                metric.kind(),
                metric.help(),
                total.labels(labels).build());
    }

    /** Adds a gauge or counter that is not a {@link NodeMetric}. */
    public void add(String name, Kind kind, String help, double value, @Nullable String label, String labelValue) {
        add(name, kind, help, value, labels(label, labelValue));
    }

    /** Adds a duration summary that is not a {@link NodeMetric}. */
    public void addTimes(String name, String help, long count, double medianNanos, double p99Nanos) {
        addTimes(name, help, count, medianNanos, p99Nanos, common);
    }

    private void addTimes(String name, String help, long count, double medianNanos, double p99Nanos, Labels labels) {
        Quantiles quantiles =
                Quantiles.of(new Quantile(0.5, medianNanos * NANOS), new Quantile(0.99, p99Nanos * NANOS));
        var times = SummaryDataPointSnapshot.builder().count(count).quantiles(quantiles);
        add(name, Kind.SUMMARY, help, times.labels(labels).build());
    }

    private void add(String name, Kind kind, String help, double value, Labels labels) {
        DataPointSnapshot point = kind == Kind.COUNTER
                ? new CounterDataPointSnapshot(Math.max(0, value), labels, null, 0)
                : new GaugeDataPointSnapshot(value, labels, null);
        add(name, kind, help, point);
    }

    private void add(String name, Kind kind, String help, DataPointSnapshot point) {
        families.computeIfAbsent(name, key -> new Family(kind, help, new ArrayList<>()))
                .points()
                .add(point);
    }

    private Labels labels(@Nullable String name, String value) {
        return name == null ? common : common.add(name, value);
    }

    private static HistogramDataPointSnapshot point(LatencyHistogram histogram, Labels labels) {
        long[] counts = histogram.counts();
        long[] nanos = LatencyHistogram.boundsNanos();
        double[] bounds = new double[counts.length];
        Arrays.setAll(bounds, i -> i < nanos.length ? nanos[i] / 1e9 : Double.POSITIVE_INFINITY);
        return HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, counts))
                .sum(histogram.sumNanos() * NANOS)
                .labels(labels)
                .build();
    }

    /**
     * Renders the collected values.
     *
     * @param accept the request's {@code Accept} header
     */
    public Page write(String accept) {
        ExpositionFormatWriter openMetrics = FORMATS.getOpenMetricsTextFormatWriter();
        ExpositionFormatWriter writer =
                openMetrics.accepts(accept) ? openMetrics : FORMATS.getPrometheusTextFormatWriter();
        ByteArrayOutputStream body = new ByteArrayOutputStream(32 << 10);
        try {
            writer.write(body, snapshots());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot render metrics", e);
        }
        return new Page(writer.getContentType(), body.toByteArray());
    }

    private MetricSnapshots snapshots() {
        List<MetricSnapshot> all = new ArrayList<>();
        families.forEach((name, family) -> {
            String base = family.kind() == Kind.COUNTER && name.endsWith(TOTAL)
                    ? name.substring(0, name.length() - TOTAL.length())
                    : name;
            MetricMetadata metadata = new MetricMetadata(base, family.help(), unit(base));
            all.add(
                    switch (family.kind()) {
                        case GAUGE -> new GaugeSnapshot(metadata, points(family, GaugeDataPointSnapshot.class));
                        case COUNTER -> new CounterSnapshot(metadata, points(family, CounterDataPointSnapshot.class));
                        case HISTOGRAM ->
                            new HistogramSnapshot(metadata, points(family, HistogramDataPointSnapshot.class));
                        case SUMMARY -> new SummarySnapshot(metadata, points(family, SummaryDataPointSnapshot.class));
                    });
        });
        return new MetricSnapshots(all);
    }

    private static <T extends DataPointSnapshot> List<T> points(Family family, Class<T> type) {
        return family.points().stream().map(type::cast).toList();
    }

    private static @Nullable Unit unit(String name) {
        if (name.endsWith("_seconds")) {
            return Unit.SECONDS;
        }
        return name.endsWith("_bytes") ? Unit.BYTES : null;
    }
}
