package io.dsfm.demo;

import io.dsfm.demo.drill.DrillProvider;
import io.dsfm.demo.report.DemoReport;
import io.dsfm.ratis.bench.PlainDrills;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.harness.process.PeriodicPauses;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.proto.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * {@code --stall}: pauses an instance on every node for 200 ms each second, and shows that results do not wait for the
 * paused instance if the node has a second one. For comparison, the drill also runs without pauses, with a single
 * instance, and with plain Ratis. {@code --race} is the short form, which compares only the pair with the single instance.
 * Each {@code StallDrill} object represents one of DSFM's runs.
 */
final class StallDrill extends Scenario {

    /** The factor by which the pauses may increase the p99.9 latency. */
    private static final double MAX_SLOWDOWN = 1.5;

    private static final String COMPARISON_FAILED = "a comparison run failed";
    private static final String WARM_UP_NOTE =
            "latency excludes the first 5 seconds (JIT warm-up), unless the run is shorter";

    private static final InstanceProfile STEADY = InstanceProfile.of("ladder");
    private static final InstanceProfile UNPAUSED =
            InstanceProfile.of(DrillProvider.FAULTY).in(SMALL_JVM);
    private static final InstanceProfile STALLING =
            new InstanceProfile(DrillProvider.FAULTY, "stalling", Map.of(DrillProvider.GARBAGE, "65536"), SMALL_JVM);

    private final List<InstanceProfile> instances;
    private volatile @Nullable PeriodicPauses pauses;
    private List<PeriodicPauses.Span> spans = List.of();
    private StallImpact impact = new StallImpact(List.of(), List.of());

    private record Run(DemoReport report, StallImpact impact) {

        double p999Millis() {
            return report.latencyMicros().p999() / 1e3;
        }

        String latency() {
            return String.format(
                    Locale.ROOT,
                    "p99.9 %.1f ms; median %.1f ms during pauses, %.1f ms between them",
                    p999Millis(),
                    impact.pausedNanos() / 1e6,
                    impact.unpausedNanos() / 1e6);
        }
    }

    private StallDrill(InstanceProfile... instances) {
        this.instances = List.of(instances);
    }

    static DemoReport race(DemoContext context) throws IOException, InterruptedException, CommandException {
        Run single = measureSingle(context);
        Run paired = measurePair(context);
        List<String> findings = new ArrayList<>(single.report().findings());
        if (!single.report().passed()) {
            findings.add(COMPARISON_FAILED);
        }
        problem(single, paired).ifPresent(findings::add);
        List<String> events = List.of(
                "without the race, one instance per node: " + single.latency(),
                "with the race, two instances per node: " + paired.latency(),
                WARM_UP_NOTE);
        return paired.report().with(List.of(), events, findings);
    }

    static DemoReport run(DemoContext context) throws IOException, InterruptedException, CommandException {
        Run baseline =
                new StallDrill(STEADY, UNPAUSED).measure(context, "without", "two instances per node, no pauses");
        Run single = measureSingle(context);
        Run paired = measurePair(context);
        List<String> findings = new ArrayList<>(baseline.report().findings());
        findings.addAll(single.report().findings());
        if (!baseline.report().passed() || !single.report().passed()) {
            findings.add(COMPARISON_FAILED);
        }
        problem(single, paired).or(() -> slowdown(baseline, paired)).ifPresent(findings::add);
        double slowdown = paired.p999Millis() / baseline.p999Millis();
        List<String> events = new ArrayList<>(List.of(
                "with two instances per node, no pauses: p99.9 " + Numbers.fixed(baseline.p999Millis(), 1) + " ms",
                "with two instances per node, one paused for 200 ms each second: " + paired.latency() + "; p99.9 is "
                        + Numbers.fixed(slowdown, 1) + " times that without pauses",
                "with one instance per node, paused: " + single.latency()));
        if (paired.report().passed() && findings.isEmpty()) {
            events.add("plain Ratis, with paused nodes: " + measurePlainRatis(context));
        }
        if (findings.isEmpty() && slowdown > MAX_SLOWDOWN) {
            events.add("the slowdown comes from a busy machine, not from the pauses: latency was as high between them");
        }
        events.add(WARM_UP_NOTE);
        return paired.report().with(List.of(), events, findings);
    }

    private static Run measureSingle(DemoContext context) throws IOException, InterruptedException, CommandException {
        return new StallDrill(STALLING)
                .measure(context, "alone", "one instance per node, paused for 200 ms each second");
    }

    private static Run measurePair(DemoContext context) throws IOException, InterruptedException, CommandException {
        return new StallDrill(STEADY, STALLING)
                .measure(context, "with", "two instances per node, one paused for 200 ms each second");
    }

    /** Returns why the runs fail to show that a second instance hides the pauses; empty if they show it. */
    private static Optional<String> problem(Run single, Run paired) {
        if (paired.impact().paused().isEmpty()) {
            return Optional.of("too few orders were due during pauses to measure their effect; increase --orders");
        }
        if (paired.impact().isHeld()) {
            return Optional.of(
                    "results waited for a paused instance although another was running: " + paired.latency());
        }
        if (!single.impact().isDelayed()) {
            return Optional.of(
                    "pausing the only instance did not delay results, so the drill shows nothing: " + single.latency());
        }
        return Optional.empty();
    }

    private static Optional<String> slowdown(Run baseline, Run paired) {
        double limitMillis = baseline.p999Millis() * MAX_SLOWDOWN;
        if (paired.p999Millis() > limitMillis && paired.impact().isSlowed(Math.round(limitMillis * 1e6))) {
            return Optional.of("pausing one of two instances made tail latency more than " + MAX_SLOWDOWN
                    + " times as high: " + paired.latency());
        }
        return Optional.empty();
    }

    private Run measure(DemoContext context, String directory, String title)
            throws IOException, InterruptedException, CommandException {
        context.progress().event("running " + title);
        DemoReport report = context.run(directory, this, List.of());
        return new Run(report, impact);
    }

    private static String measurePlainRatis(DemoContext context) throws InterruptedException {
        context.progress().event("comparing with plain Ratis, with each node paused for 200 ms each second");
        int rate = (int) Math.max(1, context.options().rate());
        Duration total = Duration.ofMillis(context.options().count() * 1_000 / rate);
        Duration warmUp = LatencyRecorder.SETTLING.compareTo(total) < 0 ? LatencyRecorder.SETTLING : Duration.ZERO;
        return PlainDrills.pausedTailLatency(
                        DemoContext.faultyPlainRatis(),
                        context.model().get(),
                        context.plainFlow(),
                        rate,
                        warmUp,
                        total.minus(warmUp),
                        context.plainDirectory())
                .map(p999 -> "p99.9 " + Numbers.fixed(p999.toNanos() / 1e6, 1) + " ms")
                .orElse("it did not keep up with the orders");
    }

    @Override
    String application() {
        return DrillProvider.APPLICATION;
    }

    @Override
    NodeConfig configure(NodeConfig config) {
        return config.withInstances(instances);
    }

    @Override
    boolean excludesWarmUp() {
        return true;
    }

    @Override
    void script(LocalCluster cluster) {
        if (instances.contains(STALLING)) {
            pauses = PeriodicPauses.start(() -> hostProcesses(cluster));
        }
    }

    /** These nodes have no other children. Their statuses have the pids too, but time out while an instance lags. */
    private static List<Long> hostProcesses(LocalCluster cluster) {
        return cluster.nodes().stream()
                .flatMap(node -> ProcessHandle.of(node.pid()).stream())
                .flatMap(ProcessHandle::children)
                .map(ProcessHandle::pid)
                .toList();
    }

    @Override
    void awaitRecovery() throws InterruptedException {
        super.awaitRecovery();
        PeriodicPauses started = pauses;
        if (started != null) {
            if (started.count() == 0) {
                throw new ClusterException(
                        "no instance was paused: the load lasted less than a second, or this machine has no shell to send signals");
            }
            spans = started.spans();
        }
    }

    @Override
    void judge(Map<NodeProcess, Status> statuses, LatencyRecorder latencies, List<String> findings) {
        impact = StallImpact.of(latencies.intervals(), latencies.startNanos(), spans);
    }

    @Override
    public void close() throws InterruptedException {
        try {
            super.close();
        } finally {
            Optional.ofNullable(pauses).ifPresent(PeriodicPauses::close);
        }
    }
}
