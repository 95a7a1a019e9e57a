package io.dsfm.ratis.support.metrics;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.support.metrics.MetricFamily.Kind;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the metric values for one scrape and writes them in the Prometheus or OpenMetrics text format.
 *
 * <p>Threading: one thread.
 */
public final class Exposition {

    private static final double NANOS = 1e-9;
    private static final ExpositionFormats FORMATS = ExpositionFormats.init(PrometheusProperties.get());

    private final Labels common;
    private final Map<MetricFamily, List<DataPointSnapshot>> families = new HashMap<>();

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
                add(metric.family(), name.substring(metric.source().length()), registered);
            }
        });
    }

    private void add(MetricFamily metric, String labelValue, Metric registered) {
        if (registered instanceof LatencyHistogram histogram) {
            add(metric, labelValue, histogram, Labels.EMPTY);
        } else if (registered instanceof Gauge<?> gauge && gauge.getValue() instanceof Number number) {
            add(metric, labelValue, number.doubleValue());
        } else if (registered instanceof Counting counting) {
            add(metric, labelValue, (double) counting.getCount());
        }
    }

    /** Adds a value. {@code labelValue} is ignored if the metric has no label. */
    public void add(MetricFamily metric, String labelValue, double value) {
        add(metric, labelValue, value, Labels.EMPTY);
    }

    public void add(MetricFamily metric, String labelValue, double value, Labels more) {
        Labels labels = labels(metric, labelValue).merge(more);
        DataPointSnapshot point = metric.kind() == Kind.COUNTER
                ? new CounterDataPointSnapshot(Math.max(0, value * metric.factor()), labels, null, 0)
                : new GaugeDataPointSnapshot(value * metric.factor(), labels, null);
        add(metric, point);
    }

    public void add(MetricFamily metric, String labelValue, LatencyHistogram histogram, Labels more) {
        add(metric, point(histogram, labels(metric, labelValue).merge(more)));
    }

    /** Adds a summary with the median and 99th percentile of a duration. */
    public void addTimes(MetricFamily metric, String labelValue, long count, double medianNanos, double p99Nanos) {
        Quantiles quantiles =
                Quantiles.of(new Quantile(0.5, medianNanos * NANOS), new Quantile(0.99, p99Nanos * NANOS));
        var times = SummaryDataPointSnapshot.builder().count(count).quantiles(quantiles);
        add(metric, times.labels(labels(metric, labelValue)).build());
    }

    public void addTotal(MetricFamily metric, String labelValue, long count, long nanos) {
        var total = SummaryDataPointSnapshot.builder().count(count).sum(nanos * NANOS);
        add(metric, total.labels(labels(metric, labelValue)).build());
    }

    private void add(MetricFamily metric, DataPointSnapshot point) {
        families.computeIfAbsent(metric, first -> new ArrayList<>()).add(point);
    }

    private Labels labels(MetricFamily metric, String value) {
        return metric.label() == null ? common : common.add(metric.label(), value);
    }

    private static HistogramDataPointSnapshot point(LatencyHistogram histogram, Labels labels) {
        long[] counts = histogram.counts();
        long[] nanos = histogram.boundsNanos();
        double[] bounds = new double[counts.length];
        Arrays.setAll(bounds, i -> i < nanos.length ? nanos[i] / 1e9 : Double.POSITIVE_INFINITY);
        return HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, counts))
                .sum(histogram.sumNanos() * NANOS)
                .labels(labels)
                .build();
    }

    /** Passes each collected value to the reader. */
    public void forEach(BiConsumer<MetricFamily, DataPointSnapshot> reader) {
        families.forEach((family, points) -> points.forEach(point -> reader.accept(family, point)));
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
        List<MetricSnapshot> snapshots =
                families.keySet().stream().map(this::snapshot).toList();
        ByteArrayOutputStream body = new ByteArrayOutputStream(32 << 10);
        try {
            writer.write(body, new MetricSnapshots(snapshots));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot render metrics", e);
        }
        return new Page(writer.getContentType(), body.toByteArray());
    }

    private MetricSnapshot snapshot(MetricFamily family) {
        String base = family.name().replaceFirst("_total$", "");
        MetricMetadata metadata = new MetricMetadata(base, family.help(), unit(base));
        return switch (family.kind()) {
            case GAUGE -> new GaugeSnapshot(metadata, points(family, GaugeDataPointSnapshot.class));
            case COUNTER -> new CounterSnapshot(metadata, points(family, CounterDataPointSnapshot.class));
            case HISTOGRAM -> new HistogramSnapshot(metadata, points(family, HistogramDataPointSnapshot.class));
            case SUMMARY -> new SummarySnapshot(metadata, points(family, SummaryDataPointSnapshot.class));
        };
    }

    private <T extends DataPointSnapshot> List<T> points(MetricFamily family, Class<T> type) {
        return families.get(family).stream().map(type::cast).toList();
    }

    private static @Nullable Unit unit(String name) {
        if (name.endsWith("_seconds")) {
            return Unit.SECONDS;
        }
        return name.endsWith("_bytes") ? Unit.BYTES : null;
    }
}
