package io.dsfm.ratis.node;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.node.instance.Instance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A registry whose {@link #getMetrics} also has gauges per instance. Their names end in the label of the build that runs
 * at that moment, which an activation changes.
 *
 * <p>Threading: any thread.
 */
final class InstanceRegistry extends MetricRegistry {

    private final Map<String, Function<Instance, Number>> gauges = new ConcurrentHashMap<>();
    private volatile List<Instance> instances = List.of();

    void instances(List<Instance> all) {
        instances = all;
    }

    void registerPerInstance(String prefix, Function<Instance, Number> gauge) {
        gauges.put(prefix, gauge);
    }

    @Override
    public Map<String, Metric> getMetrics() {
        Map<String, Metric> all = new HashMap<>(super.getMetrics());
        for (Instance instance : instances) {
            String name = NodeMetrics.name(instances, instance);
            gauges.forEach((prefix, gauge) -> all.put(prefix + name, (Gauge<Number>) () -> gauge.apply(instance)));
        }
        return all;
    }
}
