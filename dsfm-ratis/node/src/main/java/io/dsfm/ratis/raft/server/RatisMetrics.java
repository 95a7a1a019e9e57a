package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.support.metrics.Exposition;
import java.util.List;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.apache.ratis.thirdparty.com.codahale.metrics.Counting;
import org.apache.ratis.thirdparty.com.codahale.metrics.Gauge;
import org.apache.ratis.thirdparty.com.codahale.metrics.Metric;
import org.apache.ratis.thirdparty.com.codahale.metrics.Snapshot;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;

/**
 * Adds one node's Ratis metrics to a scrape. Ratis's client and data stream metrics are omitted, since DSFM uses
 * neither.
 *
 * <p>Threading: any thread.
 */
final class RatisMetrics {

    private RatisMetrics() {}

    /**
     * Adds the metrics.
     *
     * @param member the name of the node's division
     * @param nodes the group's members, for the per-peer metrics
     */
    static void addTo(Exposition exposition, String member, List<String> nodes) {
        for (RatisMetricRegistry registry : MetricRegistries.global().getMetricRegistries()) {
            MetricRegistryInfo info = registry.getMetricRegistryInfo();
            if (info.getPrefix().equals(member) && registry instanceof RatisMetricRegistryImpl found) {
                for (RatisMetric metric : RatisMetric.values()) {
                    if (metric.component.equals(info.getMetricsComponentName())) {
                        List<String> peers = metric.ratisName.contains(RatisMetric.PEER) ? nodes : List.of("");
                        peers.forEach(peer -> add(exposition, found, metric, peer));
                    }
                }
            }
        }
    }

    private static void add(Exposition exposition, RatisMetricRegistryImpl registry, RatisMetric metric, String peer) {
        Metric found = registry.get(metric.ratisName.replace(RatisMetric.PEER, peer));

        if (found instanceof Timer timer) {
            Snapshot times = timer.getSnapshot();
            exposition.addTimes(metric.family, peer, timer.getCount(), times.getMedian(), times.get99thPercentile());
        } else if (found instanceof Counting counting) {
            exposition.add(metric.family, peer, (double) counting.getCount());
        } else if (found instanceof Gauge<?> gauge && gauge.getValue() instanceof Number number) {
            exposition.add(metric.family, peer, number.doubleValue());
        }
    }
}
