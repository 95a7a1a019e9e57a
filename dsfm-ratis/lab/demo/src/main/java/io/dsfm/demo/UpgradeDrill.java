package io.dsfm.demo;

import io.dsfm.demo.drill.DrillFlow;
import io.dsfm.demo.drill.InjectedFault;
import io.dsfm.demo.next.FeeProvider;
import io.dsfm.demo.report.DemoReport;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.DifferenceSample;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * {@code --upgrade}: runs the engine's next version as a shadow under load. Its first build fills one order wrongly, which the
 * comparison detects. The fixed build is rolled out and activated, and the leader is killed right after the activation.
 */
final class UpgradeDrill extends Scenario {

    private static final InstanceProfile CURRENT = InstanceProfile.of("tree");
    /** The only node that runs the first build. */
    private static final String CANARY = "n3";

    private static final List<InjectedFault> FAULTS = List.of(InjectedFault.FILLS_WRONGLY);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
    /** The pause between orders from the poison order until the activation, so that the flow outlasts the rolling restart. */
    private static final long THROTTLE_MILLIS = 20;

    private final DrillFlow flow;
    private final Path buggyJar;
    private final Path fixedJar;
    private volatile long submitted;
    private volatile boolean isShadowRunning;
    private volatile boolean isLeaderKilled;
    private volatile long activationIndex = Long.MAX_VALUE;

    private UpgradeDrill(DemoContext context) throws IOException {
        this.flow = context.drillFlow(FAULTS);
        this.buggyJar = EngineJar.write(context.directory().resolve("engine-5.0.jar"), FeeProvider.First.class);
        this.fixedJar = EngineJar.write(context.directory().resolve("engine-5.1.jar"), FeeProvider.Second.class);
    }

    static DemoReport run(DemoContext context) throws IOException, InterruptedException, CommandException {
        UpgradeDrill drill = new UpgradeDrill(context);
        // The model is created after the load, when the activation index is known.
        Supplier<StateMachine> model =
                () -> new VersionedModel(context.model().get(), new FeeProvider.Second(), drill.activationIndex);
        return new DemoContext(context.options(), context.directory(), model, context.progress())
                .run("group", drill, FAULTS);
    }

    @Override
    NodeConfig configure(NodeConfig config) {
        return config.withInstances(
                config.node().equals(CANARY) ? withShadow(buggyJar, "engine-5.0") : List.of(CURRENT));
    }

    private static List<InstanceProfile> withShadow(Path jar, String name) {
        return List.of(CURRENT, CURRENT.from(jar).named(name).asShadow().in(SMALL_JVM));
    }

    /** Each node has only one full instance at a time, so win counts are meaningless. */
    @Override
    boolean reportsWins() {
        return false;
    }

    @Override
    void script(LocalCluster cluster) throws InterruptedException {
        findBug(cluster.node(CANARY));
        for (NodeProcess node : cluster.nodes()) {
            node.restart(STOP_TIMEOUT, config -> config.withInstances(withShadow(fixedJar, "engine-5.1")));
        }
        event("rolling restart complete: every node runs engine-5.1 as a shadow");
        VersionComparison fixed = awaitComparison(
                cluster.node(CANARY),
                found -> found.getLastSequence() >= flow.sequenceOf(0) || found.getUnintended() > 0,
                "engine-5.1 to execute the order that engine-5.0 got wrong");
        event("engine-5.1: " + fixed.getCompared() + " orders compared, " + fixed.getUnintended()
                + " unintended differences, " + fixed.getIntended() + " intended (the fee)");
        activateAndKillLeader(cluster);
    }

    private void findBug(NodeProcess node) throws InterruptedException {
        awaitComparison(node, found -> found.getCompared() > 0, "engine-5.0 to start executing the log");
        isShadowRunning = true;
        DifferenceSample sample =
                awaitComparison(node, found -> found.getUnintended() > 0, "an unintended difference")
                        .getKindsList()
                        .stream()
                        .filter(kind -> !kind.getIntended())
                        .findFirst()
                        .orElseThrow()
                        .getSamples(0);
        event("engine-5.0 on " + node.id() + " has an unintended difference at order " + sample.getSequence() + ", "
                + sample.getInput() + ": " + sample.getLater().getReply() + "; current version: "
                + sample.getEarlier().getReply());
    }

    private static VersionComparison awaitComparison(
            NodeProcess node, Predicate<VersionComparison> condition, String expected) throws InterruptedException {
        List<VersionComparison> found = new ArrayList<>();
        if (!await(() -> found.addAll(ask(node, NodeClient::differences).getComparisonsList().stream()
                .filter(condition)
                .toList()))) {
            throw new ClusterException("timed out after " + TIMEOUT.toSeconds() + " s waiting for " + expected);
        }
        return found.get(0);
    }

    private static <T> T ask(NodeProcess node, Function<NodeClient, CompletableFuture<T>> request) {
        try (NodeClient client =
                NodeClient.connect(node.clientAddress(), node.config().group(), node.tls(), TIMEOUT)) {
            return request.apply(client).join();
        }
    }

    /** Takes the same steps as {@code dsfm activate}. */
    private void activateAndKillLeader(LocalCluster cluster) {
        for (NodeProcess node : cluster.nodes()) {
            VersionTried trial = ask(node, client -> client.tryVersion(FeeProvider.VERSION));
            if (!trial.getProblem().isEmpty() || trial.getUnintended() > 0) {
                throw new ClusterException("a node cannot activate the next version: node=" + node.id() + ", problem="
                        + trial.getProblem() + ", unintended=" + trial.getUnintended());
            }
        }
        NodeProcess leader = cluster.awaitLeader(TIMEOUT);
        Activated change = ask(leader, client -> client.activate(FeeProvider.VERSION));
        if (!change.getProblem().isEmpty()) {
            throw new ClusterException("the activation failed: " + change.getProblem());
        }
        activationIndex = change.getIndex();
        leader.kill();
        event("the group runs version " + change.getVersion() + " instead of " + change.getFromVersion()
                + " from index " + change.getIndex() + ", after about " + submitted
                + " orders; converting the state delayed results by "
                + Numbers.micros(change.getConversionNanos() / 1e3));
        event("SIGKILL to the leader " + leader.id() + ", right after it confirmed the activation");
        isLeaderKilled = true;
        cluster.awaitLeader(TIMEOUT);
        leader.restart();
        event(leader.id() + " has restarted");
    }

    /** Holds the poison order until the shadow is running, and the last quarter of the flow until the activation. */
    @Override
    public long pass(long count) throws InterruptedException {
        submitted = count;
        if (isLeaderKilled || isOver() || count + 1 < flow.sequenceOf(0)) {
            return 0;
        }
        long startNanos = System.nanoTime();
        boolean isLastQuarter = count >= flow.count() - flow.count() / 4;
        do {
            TimeUnit.MILLISECONDS.sleep(THROTTLE_MILLIS);
        } while (!isOver() && !(isLastQuarter ? isLeaderKilled : isShadowRunning));
        return System.nanoTime() - startNanos;
    }

    @Override
    void judge(Map<NodeProcess, Status> statuses, LatencyRecorder latencies, List<String> findings) {
        statuses.forEach((node, status) -> {
            if (status.getSpecificationVersion() != FeeProvider.VERSION) {
                findings.add(node.id() + " runs version " + status.getSpecificationVersion() + ", not "
                        + FeeProvider.VERSION);
            }
        });
    }
}
