package io.dsfm.demo;

import io.dsfm.demo.drill.DrillFlow;
import io.dsfm.demo.drill.DrillProvider;
import io.dsfm.demo.drill.InjectedFault;
import io.dsfm.demo.report.DemoReport;
import io.dsfm.demo.report.Progress;
import io.dsfm.ratis.bench.PlainDrills;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.sample.matching.MatchingApplication;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * {@code --poison} and {@code --diverge}: submits orders that trigger bugs in one of three variants, and shows that each node
 * quarantines and repairs the faulty instance. Then submits such an order to plain Ratis, whose replicas all have the bug.
 *
 * <p>The load pauses before each poison order until all nodes have recovered from the previous one, so that every fault is
 * detected separately. It also pauses after the wrong fill until all nodes have detected it. Later orders would differ too, and a
 * status shows only the last divergence.
 */
final class FaultDrill extends Scenario {

    /** Two of the three instances must agree, so that a wrong first output is never released. */
    private static final Arbitration TWO_AGREE = new Arbitration("agree:2", Dispute.HALT, Duration.ofSeconds(2));

    private static final int PLAIN_ORDERS = 100;
    private static final long POLL_MILLIS = 100;
    private static final String TRUSTED = "trusted";
    private static final Pattern QUARANTINE = Pattern.compile("QUARANTINED: .*reason=([A-Z_]+)");

    private final List<InjectedFault> faults;
    private final DrillFlow flow;
    /** When each quarantined instance was first seen in quarantine. Used only by the script's thread. */
    private final Map<String, Long> quarantinedSince = new HashMap<>();
    /** The highest sequence that all instances had executed while all of them were trusted. */
    private volatile long healthyThrough;
    /** How many faults every node has detected. */
    private volatile long detectedFaults;

    private FaultDrill(List<InjectedFault> faults, DrillFlow flow) {
        this.faults = faults;
        this.flow = flow;
    }

    /** Runs the drill. The faults must include {@link InjectedFault#FILLS_WRONGLY}. */
    static DemoReport run(DemoContext context, List<InjectedFault> faults)
            throws IOException, InterruptedException, CommandException {
        DrillFlow flow = context.drillFlow(faults);
        Progress progress = context.progress();
        for (int i = 0; i < faults.size(); i++) {
            progress.event("order " + flow.sequenceOf(i) + " " + faults.get(i).effect() + ": " + text(faults.get(i)));
        }
        progress.event("each node runs tree, ladder and faulty; faulty runs out of process (serial GC, 96 MB heap)");
        progress.event("a result is released when two of the three agree (arbiter.policy: " + TWO_AGREE.policy() + ")");
        DemoReport report = context.run("group", new FaultDrill(faults, flow), faults);
        return report.passed() ? compareWithPlainRatis(context, report, faults.get(0)) : report;
    }

    @Override
    String application() {
        return DrillProvider.APPLICATION;
    }

    @Override
    NodeConfig configure(NodeConfig config) {
        return config.with(TWO_AGREE)
                .withInstances(List.of(
                        InstanceProfile.of("tree"),
                        InstanceProfile.of("ladder"),
                        InstanceProfile.of(DrillProvider.FAULTY).in(SMALL_JVM)));
    }

    @Override
    boolean expectsDivergence() {
        return true;
    }

    /** Reports quarantines and repairs until the scenario is closed. */
    @Override
    void script(LocalCluster cluster) throws InterruptedException {
        while (true) {
            Map<NodeProcess, Status> statuses = cluster.statuses();
            statuses.forEach((node, status) -> status.getInstancesList()
                    .forEach(instance -> observe(node.id() + "'s " + instance.getName(), instance)));
            if (statuses.size() == cluster.nodes().size()) { // a hung instance can make a status request time out
                healthyThrough = Math.max(healthyThrough, executedIfHealthy(statuses.values()));
                detectedFaults = statuses.values().stream()
                        .mapToLong(FaultDrill::quarantines)
                        .min()
                        .orElse(0);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private void observe(String name, InstanceStatus instance) {
        if (instance.getState().equals("restoring")) {
            return; // its node has restarted, which is not a quarantine
        }
        if (!instance.getState().equals(TRUSTED)) {
            Long earlier = quarantinedSince.putIfAbsent(name, System.nanoTime());
            if (earlier == null) {
                event(name + " is quarantined");
            }
            return;
        }
        Long since = quarantinedSince.remove(name);
        if (since != null) {
            event(name + " is repaired and trusted again after "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since) + " ms");
        }
    }

    /**
     * Returns the highest sequence that all instances have executed. Returns 0 unless all instances are trusted and
     * every node has detected every fault so far.
     */
    private long executedIfHealthy(Collection<Status> statuses) {
        long executed = statuses.stream()
                .flatMap(status -> status.getInstancesList().stream())
                .mapToLong(instance -> instance.getState().equals(TRUSTED) ? instance.getSequence() : 0)
                .min()
                .orElse(0);
        return statuses.stream().allMatch(status -> quarantines(status) >= flow.faultsThrough(executed)) ? executed : 0;
    }

    private static long quarantines(Status status) {
        return Math.round(status.getMetricsOrThrow("arbiter.quarantines"));
    }

    @Override
    public long pass(long submitted) throws InterruptedException {
        boolean isBeforeFault = flow.isFault(submitted + 1);
        if (!isBeforeFault && submitted != wrongFillSequence()) {
            return 0;
        }
        long startNanos = System.nanoTime();
        // After a timeout, judge() reports what is missing.
        await(() -> isBeforeFault ? healthyThrough >= submitted : detectedFaults >= flow.faultsThrough(submitted));
        return System.nanoTime() - startNanos;
    }

    private long wrongFillSequence() {
        return flow.sequenceOf(faults.indexOf(InjectedFault.FILLS_WRONGLY));
    }

    @Override
    void awaitRecovery() throws InterruptedException {
        await(() -> healthyThrough >= flow.count());
    }

    /** Every node must have detected every fault, and at least one must have traced the divergence to the right order. */
    @Override
    void judge(Map<NodeProcess, Status> statuses, LatencyRecorder latencies, List<String> findings) {
        long sequence = wrongFillSequence();
        String order = text(InjectedFault.FILLS_WRONGLY);
        boolean isTraced = false;
        for (Map.Entry<NodeProcess, Status> entry : statuses.entrySet()) {
            String node = entry.getKey().id();
            Status status = entry.getValue();
            if (quarantines(status) < faults.size()) {
                findings.add(node + " detected only " + quarantines(status) + " of " + faults.size() + " faults");
            }
            note("quarantines in the log of " + node + ": " + quarantineReasons(entry.getKey()));
            if (status.getLastDivergence().contains("sequence=" + sequence + ",")) {
                isTraced |= status.getLastDivergenceInput().equals(order);
                note(node + " detected a divergence at order " + sequence + ", " + status.getLastDivergenceInput()
                        + ": " + status.getLastDivergence().replaceFirst(": outputs .*", ""));
            }
        }
        if (!isTraced) {
            findings.add("no node detected the wrong fill at order " + sequence + ", " + order);
        }
    }

    private static String quarantineReasons(NodeProcess node) {
        try {
            return QUARANTINE
                    .matcher(Files.readString(node.logFile()))
                    .results()
                    .map(match -> match.group(1).toLowerCase(Locale.ROOT).replace('_', ' '))
                    .collect(Collectors.joining(", "));
        } catch (IOException e) {
            throw new ClusterException("cannot read a node's log: file=" + node.logFile(), e);
        }
    }

    private static DemoReport compareWithPlainRatis(DemoContext context, DemoReport report, InjectedFault fault)
            throws InterruptedException {
        context.progress().event("comparing with plain Ratis, with the faulty engine on every node");
        PlainDrills.Outcome plain = PlainDrills.triggerBug(
                DemoContext.faultyPlainRatis(),
                context.model().get(),
                context.plainFlow(),
                PLAIN_ORDERS,
                fault.order(),
                fault.name(),
                context.plainDirectory());
        String outcome =
                plain.isWrong() ? "the client got a wrong result, and no node detected it" : "the order had no effect";
        if (!plain.lost().isEmpty()) {
            outcome = "the first poison order crashed the state machines of " + String.join(", ", plain.lost())
                    + (plain.isAnswering() ? "" : ", and the group stopped serving");
        }
        boolean isExpected = fault == InjectedFault.FILLS_WRONGLY
                ? plain.isWrong()
                : !plain.lost().isEmpty() && !plain.isAnswering();
        String event = "plain Ratis with the faulty engine on every node: " + outcome;
        return report.with(
                List.of(), List.of(event), isExpected ? List.of() : List.of("unexpected outcome of " + event));
    }

    private static String text(InjectedFault fault) {
        return MatchingApplication.TEXT_FORMAT.formatInput(ByteBuffer.wrap(fault.order()));
    }
}
