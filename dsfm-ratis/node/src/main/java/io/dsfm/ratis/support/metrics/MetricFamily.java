package io.dsfm.ratis.support.metrics;

import org.jspecify.annotations.Nullable;

/**
 * A metric as Prometheus sees it.
 *
 * @param name includes any type suffix
 * @param factor converts a gauge's or counter's values to the exported unit
 * @param label the label that tells its values apart, or null
 */
public record MetricFamily(
        String name,
        Kind kind,
        double factor,
        String help,
        @Nullable String label) {

    public enum Kind {
        GAUGE,
        COUNTER,
        HISTOGRAM,
        SUMMARY
    }
}
