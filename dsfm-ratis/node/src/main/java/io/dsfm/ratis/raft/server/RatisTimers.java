package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.support.metrics.MetricFamily.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.apache.ratis.server.metrics.RaftServerMetricsImpl;
import org.apache.ratis.thirdparty.com.codahale.metrics.MetricRegistry;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;

/**
 * Pre-registers cheap timers in Ratis's metric registries, which Ratis then uses instead of creating its own.
 *
 * <p>Threading: call {@link #install} before this JVM builds its first server.
 */
final class RatisTimers {

    /** Per-entry and per-request timers that {@link RatisMetric} does not list. A test checks that none is missing. */
    private static final Map<String, List<String>> OTHERS = Map.of(
            RaftServerMetricsImpl.RATIS_SERVER_METRICS, List.of(RaftServerMetricsImpl.RAFT_CLIENT_WRITE_REQUEST));

    private RatisTimers() {}

    /**
     * Adds the timers to every future registry. Having a reporter registration also keeps Ratis from registering each
     * metric with JMX, which would delay a new leader.
     */
    static void install() {
        MetricRegistries.global().addReporterRegistration(RatisTimers::addTo, registry -> {});
    }

    private static void addTo(RatisMetricRegistry registry) {
        if (registry instanceof RatisMetricRegistryImpl created) {
            MetricRegistryInfo info = created.getMetricRegistryInfo();
            String component = info.getMetricsComponentName();
            Stream<String> read = Arrays.stream(RatisMetric.values())
                    .filter(metric -> metric.component.equals(component) && metric.family.kind() == Kind.SUMMARY)
                    .map(metric -> metric.ratisName);
            Stream.concat(read, OTHERS.getOrDefault(component, List.of()).stream())
                    .forEach(name -> created.getDropWizardMetricRegistry()
                            .timer(
                                    MetricRegistry.name(info.getApplicationName(), component, info.getPrefix(), name),
                                    () -> new Timer(new HdrReservoir())));
        }
    }
}
