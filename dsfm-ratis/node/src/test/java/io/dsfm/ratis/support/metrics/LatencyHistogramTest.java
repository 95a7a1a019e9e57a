package io.dsfm.ratis.support.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import org.junit.jupiter.api.Test;

final class LatencyHistogramTest {

    @Test
    void countsInTheFirstBucketThatIsNotTooSmall() {
        LatencyHistogram histogram = new LatencyHistogram();
        long[] bounds = histogram.boundsNanos();

        histogram.record(0, 1);
        histogram.record(bounds[0], 2);
        histogram.record(bounds[0] + 1, 4);
        histogram.record(Long.MAX_VALUE / 16, 8);

        assertThat(bounds).isSorted().startsWith(10_000, 15_000).endsWith(5_000_000_000L, 7_000_000_000L);
        assertThat(histogram.counts()).startsWith(3, 4, 0).endsWith(0, 8).hasSize(bounds.length + 1);
        assertThat(histogram.getCount()).isEqualTo(15);
    }

    @Test
    void isWrittenAsPrometheusReadsIt() {
        LatencyHistogram histogram = new LatencyHistogram();
        histogram.record(12_000, 2);
        histogram.record(8_000_000_000L, 1);
        MetricRegistry registry = new MetricRegistry();
        registry.register("release.time.committed", histogram);
        registry.counter("input.refused").inc(3);
        registry.counter("of.no.interest").inc();
        Exposition exposition = new Exposition("g", "n\"1");
        exposition.add(registry);

        String text = new String(exposition.write("").body(), UTF_8);

        assertThat(text)
                .contains(
                        "# TYPE dsfm_release_seconds histogram",
                        "dsfm_release_seconds_bucket{group=\"g\",level=\"committed\",node=\"n\\\"1\",le=\"1.0E-5\"} 0",
                        "dsfm_release_seconds_bucket{group=\"g\",level=\"committed\",node=\"n\\\"1\",le=\"1.5E-5\"} 2",
                        "dsfm_release_seconds_bucket{group=\"g\",level=\"committed\",node=\"n\\\"1\",le=\"+Inf\"} 3",
                        "dsfm_inputs_refused_total{group=\"g\",node=\"n\\\"1\"} 3.0")
                .doesNotContain("interest");
        assertThat(exposition
                        .write("application/openmetrics-text; version=1.0.0")
                        .contentType())
                .startsWith("application/openmetrics-text");
    }
}
