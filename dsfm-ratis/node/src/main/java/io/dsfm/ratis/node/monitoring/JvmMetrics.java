package io.dsfm.ratis.node.monitoring;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.support.memory.JvmHeap;
import io.dsfm.ratis.support.metrics.Exposition;
import io.dsfm.ratis.support.metrics.NodeMetric;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Metrics of the node's heap, from the management beans of its JVM:
 *
 * <ul>
 *   <li>{@code jvm.heapUsedBytes}, which includes garbage, and {@code jvm.heapMaxBytes};
 *   <li>{@code jvm.collections}, {@code jvm.collectionMillis}: all garbage collections since the process started, and
 *       their total time;
 *   <li>{@code jvm.fullCollections}: those that stopped all threads to collect the whole heap. Always 0 with collectors
 *       that never do, such as ZGC and Shenandoah.
 * </ul>
 */
public final class JvmMetrics {

    private JvmMetrics() {}

    public static void register(MetricRegistry metrics) {
        JvmHeap heap = new JvmHeap();
        metrics.registerGauge(
                "jvm.heapUsedBytes",
                () -> ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        metrics.registerGauge(
                "jvm.heapMaxBytes",
                () -> ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getMax());
        metrics.registerGauge("jvm.collections", heap::collections);
        metrics.registerGauge("jvm.collectionMillis", heap::collectionMillis);
        metrics.registerGauge("jvm.fullCollections", heap::fullCollections);
    }

    /** Adds the standard JVM metrics of Prometheus's client libraries, under the same names. */
    static void addTo(Exposition exposition) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        Map.of("heap", memory.getHeapMemoryUsage(), "nonheap", memory.getNonHeapMemoryUsage())
                .forEach((area, usage) -> {
                    exposition.add(NodeMetric.MEMORY_USED.family(), area, (double) usage.getUsed());
                    exposition.add(NodeMetric.MEMORY_MAX.family(), area, (double) usage.getMax());
                });
        for (GarbageCollectorMXBean bean : ManagementFactory.getGarbageCollectorMXBeans()) {
            exposition.addTotal(
                    NodeMetric.COLLECTIONS.family(),
                    bean.getName(),
                    Math.max(0, bean.getCollectionCount()),
                    TimeUnit.MILLISECONDS.toNanos(Math.max(0, bean.getCollectionTime())));
        }
        exposition.add(NodeMetric.THREADS.family(), "", (double)
                ManagementFactory.getThreadMXBean().getThreadCount());
        exposition.add(NodeMetric.START.family(), "", (double)
                ManagementFactory.getRuntimeMXBean().getStartTime());
        ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .ifPresent(time -> exposition.add(NodeMetric.CPU_TIME.family(), "", (double) time.toMillis()));
    }
}
