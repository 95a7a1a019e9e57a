package io.dsfm.demo;

import io.dsfm.demo.load.OrderLoad;
import io.dsfm.demo.report.Progress;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.thread.Daemons;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Polls the nodes and updates the progress line twice a second. It also remembers each instance's win count, which a node
 * loses when it is killed. Nothing here affects the verdict.
 *
 * <p>Threading: polls and prints on two background threads, so that an unresponsive node does not freeze the progress line.
 * Any thread may read.
 */
final class Monitor implements AutoCloseable {

    private static final long PERIOD_MILLIS = 500;

    /** Includes the process id, because a restarted node counts from zero. */
    private record InstanceKey(String node, long pid, int ordinal) {}

    private record Wins(String variant, long count) {}

    private final LocalCluster cluster;
    private final ScheduledExecutorService timer =
            Executors.newScheduledThreadPool(2, Daemons.named("demo-background"));
    private final Map<InstanceKey, Wins> wins = new ConcurrentHashMap<>();
    private volatile String leader = "-";
    private long lastAcknowledged;
    private long lastNanos;

    Monitor(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts polling and printing. Cancelling the returned future stops only the progress line. */
    Future<?> start(Progress progress, OrderLoad load, long orders) {
        lastNanos = System.nanoTime();
        timer.scheduleWithFixedDelay(this::poll, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        return timer.scheduleAtFixedRate(
                () -> progress.update(line(load, orders)), PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    void poll() {
        Map<NodeProcess, Status> statuses = new LinkedHashMap<>();
        for (NodeProcess node : cluster.nodes()) {
            node.glance().ifPresent(status -> statuses.put(node, status));
        }
        leader = LocalCluster.leader(statuses).map(NodeProcess::id).orElse("-");
        statuses.forEach((node, status) -> {
            for (InstanceStatus instance : status.getInstancesList()) {
                wins.put(
                        new InstanceKey(node.id(), node.pid(), instance.getOrdinal()),
                        new Wins(instance.getName(), instance.getWins()));
            }
        });
    }

    private String line(OrderLoad load, long orders) {
        long acknowledged = load.acknowledged();
        long now = System.nanoTime();
        double perSecond = (acknowledged - lastAcknowledged) * 1e9 / Math.max(1, now - lastNanos);
        lastAcknowledged = acknowledged;
        lastNanos = now;
        Histogram recent = load.latencies().recent();
        return String.format(
                Locale.ROOT,
                "%s leads  %3d%%  %,d of %,d  %,d in flight  %,.0f/s  p99 %s",
                leader,
                Math.min(100, acknowledged * 100 / orders),
                acknowledged,
                orders,
                load.submitted() - acknowledged,
                perSecond,
                recent.getTotalCount() == 0 ? "-" : Numbers.micros(recent.getValueAtPercentile(99) / 1e3));
    }

    /** How often each variant's output came first on its node, summed over all nodes and restarts. */
    Map<String, Long> winsByVariant() {
        Map<String, Long> sums = new TreeMap<>();
        wins.values().forEach(instance -> sums.merge(instance.variant(), instance.count(), Long::sum));
        return sums;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
