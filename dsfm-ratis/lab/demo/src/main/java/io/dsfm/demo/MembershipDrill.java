package io.dsfm.demo;

import io.dsfm.demo.fault.Fault;
import io.dsfm.demo.fault.FaultInjector;
import io.dsfm.demo.fault.FaultKind;
import io.dsfm.demo.report.DemoReport;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.harness.load.Interval;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.proto.Status;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code --grow}: under load, adds a fourth and a fifth node, removes the first two while each is the leader, and then kills
 * the leader. No order may be lost or duplicated. Latency is reported but not judged, because it depends on the machine.
 */
final class MembershipDrill extends Scenario {

    /** A pause between the steps, so that the latency plot has a baseline. */
    private static final long PAUSE_MILLIS = 1_000;
    /** The latency spike caused by the kill is looked for within this time after it: the longest election timeout. */
    private static final long FAILOVER_WINDOW_NANOS =
            Timeouts.DEFAULT.electionMax().toNanos();

    private record Kill(String node, long atNanos, long recoveryNanos) {}

    private volatile @Nullable Kill kill;
    private List<Fault> faults = List.of();

    static DemoReport run(DemoContext context) throws IOException, InterruptedException, CommandException {
        MembershipDrill drill = new MembershipDrill();
        DemoOptions options = context.options();
        return context.run("group", drill, DemoFlow.until(drill::isOver, options.seed(), options.count()));
    }

    @Override
    void script(LocalCluster cluster) throws InterruptedException {
        List<NodeProcess> firstTwo = List.copyOf(cluster.nodes().subList(0, 2));
        cluster.lead(firstTwo.get(0).id());
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        for (NodeProcess template : firstTwo) {
            String added = cluster.add(template.config().variants()).id();
            event(added + " joined as a learner");
            cluster.promote(added);
            event(added + " was promoted to voter; members: " + members(cluster));
        }
        for (NodeProcess node : firstTwo) {
            cluster.lead(node.id());
            cluster.remove(node.id());
            event("the leader " + node.id() + " was removed; members: " + members(cluster));
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        kill = killLeader(cluster);
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }

    private Kill killLeader(LocalCluster cluster) throws InterruptedException {
        NodeProcess leader = cluster.awaitLeader(TIMEOUT);
        long atNanos = System.nanoTime();
        leader.kill();
        event("SIGKILL to the leader " + leader.id());
        cluster.awaitLeader(TIMEOUT);
        leader.restart();
        long target = cluster.awaitLeader(TIMEOUT)
                .status()
                .map(Status::getReleasedSequence)
                .orElse(0L);
        if (!await(() -> leader.status().map(FaultInjector::executed).orElse(0L) >= target)) {
            throw new ClusterException(
                    "a restarted node did not catch up: node=" + leader.id() + "\n" + leader.logTail());
        }
        event(leader.id() + " has restarted and caught up");
        return new Kill(leader.id(), atNanos, System.nanoTime() - atNanos);
    }

    private static String members(LocalCluster cluster) {
        return cluster.nodes().stream().map(NodeProcess::id).collect(Collectors.joining(", "));
    }

    @Override
    void judge(Map<NodeProcess, Status> statuses, LatencyRecorder latencies, List<String> findings) {
        Kill done = kill;
        if (done == null) {
            findings.add("the membership changes did not finish");
            return;
        }
        long killNanos = done.atNanos() - latencies.startNanos();
        long before = 0;
        long failover = 0;
        for (Interval interval : latencies.intervals()) {
            long end = (interval.number() + 1) * LatencyRecorder.INTERVAL_NANOS;
            if (end <= killNanos) {
                before = Math.max(before, interval.maxNanos());
            } else if (end <= killNanos + FAILOVER_WINDOW_NANOS) {
                failover = Math.max(failover, interval.maxNanos());
            }
        }
        faults = List.of(new Fault(
                FaultKind.KILL, done.node(), ReportData.NOT_COUNTED, done.atNanos(), failover, done.recoveryNanos()));
        note("highest latency during the membership changes: " + Numbers.micros(before / 1e3)
                + "; after the leader was killed: " + Numbers.micros(failover / 1e3));
    }

    @Override
    List<Fault> faults() {
        return faults;
    }
}
