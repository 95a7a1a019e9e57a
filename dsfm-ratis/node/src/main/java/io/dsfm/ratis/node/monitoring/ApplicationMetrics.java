package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.core.base.replica.ReplicaObserver;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.monitoring.live.MethodTimes;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.upgrade.VersionedReplicas;
import io.dsfm.ratis.support.metrics.Exposition;
import io.dsfm.ratis.support.metrics.LatencyHistogram;
import io.dsfm.ratis.support.metrics.NodeMetric;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.MachineInternals;
import io.dsfm.statemachine.internal.MeasuredService;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a node measures of its application: the calls by method, the tables and the timers. Shadows, dry runs and standby
 * processes are not measured.
 *
 * <p>Threading: any thread; nothing blocks.
 */
public final class ApplicationMetrics {

    /** The measurements of one instance. {@code declared} holds its builds weakly, so that their jars can be unloaded. */
    private record Meter(
            Instance instance, MethodMetrics calls, LatencyHistogram timerLateness, Set<StateMachineProvider> declared)
            implements ReplicaObserver {

        /** Adds the methods of the build that runs now, which a deploy or a rollback changes. */
        synchronized void declareMethods() {
            StateMachineProvider build = instance.provider();
            if (declared.add(build)) {
                calls.declare(build.schema());
            }
        }

        @Override
        public void onMachine(StateMachine machine) {
            MachineInternals.of(machine)
                    .internalCapability(MeasuredService.class)
                    .ifPresent(service -> service.reportTo(calls));
        }

        @Override
        public void onTimer(long latenessNanos) {
            timerLateness.recordConcurrently(latenessNanos);
        }
    }

    private final Execution execution;
    private final List<Meter> meters;

    private CompletableFuture<?> reading = CompletableFuture.completedFuture(null);
    private volatile @Nullable StateSizes sizes;

    /** Starts measuring the instances, whose threads must not have started. */
    public ApplicationMetrics(Execution execution) {
        this.execution = execution;
        this.meters =
                execution.instances().stream().map(ApplicationMetrics::measure).toList();
    }

    private static Meter measure(Instance instance) {
        MethodMetrics calls =
                new MethodMetrics(instance::toString, () -> instance.progress().sequence());
        Meter meter =
                new Meter(instance, calls, LatencyHistogram.wide(), Collections.newSetFromMap(new WeakHashMap<>()));
        VersionedReplicas.of(instance).observe(meter);
        return meter;
    }

    /**
     * Asks an instance for the sizes of the state, which are equal in all instances. The result never fails, but does not
     * complete while the instance is stuck. Scrapes share one request, so that they cannot fill its task queue.
     */
    synchronized CompletableFuture<?> refreshSizes() {
        Instance instance = execution.mostAdvanced();
        if (reading.isDone() && instance.isTrusted() && !execution.isLoading()) {
            reading = instance.execute(replica -> {
                        if (instance.isTrusted()) { // otherwise, it may have failed in the middle of a call
                            sizes = StateSizes.of(
                                    replica,
                                    !instance.provider().callTimeLimit().isZero());
                        }
                        return true;
                    })
                    .exceptionally(failure -> false);
        }
        return reading.copy();
    }

    /** Adds the metrics, with the latest sizes that an instance has reported. */
    void addTo(Exposition exposition) {
        for (Meter meter : meters) {
            String variant = NodeMetrics.name(execution.instances(), meter.instance());
            exposition.add(NodeMetric.TIMER_LATENESS.family(), variant, meter.timerLateness(), Labels.EMPTY);
            meter.declareMethods();
            meter.calls().methods().forEach(method -> add(exposition, variant, method));
        }
        StateSizes latest = sizes;
        if (latest != null) {
            exposition.add(NodeMetric.TIMERS_PENDING.family(), "", latest.pendingTimers());
            latest.tables().forEach(table -> add(exposition, table));
        }
    }

    private static void add(Exposition exposition, String variant, MethodMetrics.Method method) {
        Labels labels = Labels.of("call", method.call(), "method", method.name());
        exposition.add(
                NodeMetric.METHOD_CALLS.family(),
                variant,
                (double) method.times().getCount(),
                labels);
        exposition.add(NodeMetric.METHOD_TIME.family(), variant, method.times(), labels);
        method.rejections()
                .forEach((code, count) -> exposition.add(
                        NodeMetric.METHOD_REJECTIONS.family(), variant, count.doubleValue(), labels.add("code", code)));
    }

    private static void add(Exposition exposition, StateSizes.Table table) {
        exposition.add(NodeMetric.TABLE_ROWS.family(), table.name(), (double) table.rows());
        if (table.sizeBytes() >= 0) {
            exposition.add(NodeMetric.TABLE_BYTES.family(), table.name(), (double) table.sizeBytes());
        }
    }

    /** Returns the times of the methods that each instance has executed, for the live page. */
    public List<MethodTimes> methodTimes() {
        List<MethodTimes> all = new ArrayList<>();
        for (Meter meter : meters) {
            for (MethodMetrics.Method method : meter.calls().methods()) {
                if (method.times().getCount() > 0) {
                    all.add(new MethodTimes(meter.instance().ordinal(), method.call(), method.name(), method.times()));
                }
            }
        }
        return all;
    }
}
