package io.dsfm.ratis.variants;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.StrictLoad;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.cluster.WarmUpMode;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.SessionLimits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.load.Sender;
import io.dsfm.ratis.harness.process.GcLogs;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * A new single-node group that runs one {@link Setup}, and its client. It releases at {@code local}, so that neither
 * replication nor the disk hides a difference between setups.
 */
final class RaceNode implements AutoCloseable {

    private static final String NODE_LOG = "node";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 50;
    private static final Duration COLD_START = Duration.ofSeconds(5);

    /** The largest window. A smaller one could fill during a pause, and hold up the open loop. */
    private static final int WINDOW = 65_536;

    /** A single node pauses an out-of-process instance for a snapshot, which would dwarf the pauses under test. */
    private static final Snapshots NO_SNAPSHOTS =
            new Snapshots(1_000_000_000, 1L << 40, Snapshots.DEFAULT.kept(), Snapshots.DEFAULT.segmentBytes());

    /** Keeps page faults out of the pauses. */
    private static final List<String> MEMORY_OPTIONS = List.of("-XX:+AlwaysPreTouch", "-XX:+UseTransparentHugePages");

    private final Setup setup;
    private final Conditions conditions;
    private final GcLogs gcLogs;
    private final SplittableRandom random;
    private final LocalCluster cluster;
    private final NodeProcess node;
    private final GroupClient client;

    /** Starts the node. {@code round} counts from 0, seeds the requests, and decides which instance is listed first. */
    RaceNode(Setup setup, Conditions conditions, int round, Path directory, GcLogs gcLogs) {
        this.setup = setup;
        this.conditions = conditions;
        this.gcLogs = gcLogs;
        this.random = new SplittableRandom(round);
        List<InstanceProfile> instances =
                new ArrayList<>(IntStream.range(0, setup.instances().size())
                        .mapToObj(this::profile)
                        .toList());
        Collections.rotate(instances, round); // the node wakes the first instance first
        List<String> variants = instances.stream().map(InstanceProfile::variant).toList();
        List<String> flags = new ArrayList<>(conditions.nodeCollector().flags());
        flags.addAll(List.of("-Xlog:async", gcLogs.jvmOption(NODE_LOG)));
        ClusterOptions options = ClusterOptions.of(
                        setup.scenario().workload.application(), directory, List.of(variants))
                .withFlags(flags)
                .withConfiguration(config -> configure(config).withInstances(instances));
        cluster = LocalCluster.start(options, WarmUpMode.NEVER);
        node = cluster.awaitLeader(TIMEOUT);
        client = GroupClient.connect(new ClientOptions(cluster.clientAddresses(), options.group(), 1, WINDOW, TIMEOUT));
    }

    private InstanceProfile profile(int number) {
        InstanceProfile instance = setup.instances().get(number);
        List<String> options =
                new ArrayList<>(Objects.requireNonNull(instance.process()).options());
        options.addAll(MEMORY_OPTIONS);
        options.addAll(List.of("-Xlog:async", gcLogs.jvmOption(instanceName(number))));
        if (setup.scenario().isRace()) {
            options.add("-XX:ActiveProcessorCount=1");
        }
        return instance.named(instanceName(number)).in(ProcessOptions.of(options.toArray(String[]::new)));
    }

    private static String instanceName(int number) {
        return "instance" + number;
    }

    private static NodeConfig configure(NodeConfig config) {
        SessionLimits sessions = config.sessions();
        return new NodeConfig(
                config.group(),
                config.node(),
                config.dataDirectory(),
                config.members(),
                config.application(),
                config.variants(),
                NodeConfig.Release.LOCAL,
                config.arbiter(),
                config.timeouts(),
                config.limits(),
                NO_SNAPSHOTS,
                new SessionLimits(sessions.timeout(), sessions.sessions(), WINDOW, sessions.answerBytesKept()));
    }

    /** Creates the state, warms up, and measures. */
    Figures run() throws IOException, InterruptedException {
        Workload workload = setup.scenario().workload;
        client.ready().join();
        for (byte[] input : workload.initialInputs()) {
            client.submit(input, Release.LOCAL).released().join();
        }
        List<InstanceStatus> instances = awaitCaughtUp();
        if (setup.scenario().isRace()) {
            for (InstanceStatus instance : instances) {
                pin(instance.getProcessId(), instance.getOrdinal());
            }
        }

        System.gc(); // the client's young generation then lasts for the whole run
        Sender sender = () -> client.submit(workload.request(random, conditions), Release.LOCAL)
                .released();
        StrictLoad load = StrictLoad.open(conditions.perSecond(), WINDOW);
        boolean isCold = setup.scenario() == Scenario.COLD;
        if (!isCold) {
            load.apply(sender, Duration.ofSeconds(conditions.warmUpSeconds()));
        }
        long beginNanos = System.nanoTime();
        Measurement measured = load.apply(sender, isCold ? COLD_START : Duration.ofSeconds(conditions.seconds()));
        long endNanos = System.nanoTime();
        requireComplete(measured);
        awaitCaughtUp(); // so that every output has been compared

        List<List<GcLogs.Pause>> ofInstances = new ArrayList<>();
        for (int number = 0; number < instances.size(); number++) {
            ofInstances.add(gcLogs.pauses(instanceName(number), beginNanos, endNanos));
        }
        Figures figures = Figures.of(measured).addHistogram(measured.latencies());
        Pauses.addTo(figures, ofInstances, gcLogs.pauses(NODE_LOG, beginNanos, endNanos));
        return figures;
    }

    /** Kills the node, and waits for its instances to notice and exit. A node that stops would kill them, before they write an AOT cache. */
    void endInstances() throws InterruptedException, ExecutionException, TimeoutException {
        ProcessHandle process = ProcessHandle.of(node.pid()).orElseThrow();
        List<ProcessHandle> hosts = process.children().toList();
        process.destroyForcibly();
        for (ProcessHandle host : hosts) {
            host.onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** Percentiles without the requests that were not sent or not answered would flatter the setup. */
    private void requireComplete(Measurement measured) {
        long answered = measured.latencies().getTotalCount();
        if (answered != measured.due()) {
            throw invalid("not every request was answered: due=" + measured.due() + ", answered=" + answered);
        }
    }

    /** Waits until all instances have executed all inputs, and checks that none has ever left the race. */
    private List<InstanceStatus> awaitCaughtUp() throws InterruptedException {
        boolean isCaughtUp = Polling.until(
                TIMEOUT,
                POLL_MILLIS,
                () -> node.status().filter(RaceNode::isCaughtUp).isPresent());
        if (!isCaughtUp) {
            throw invalid("an instance has not caught up: timeout=" + TIMEOUT);
        }
        List<InstanceStatus> instances = node.status().orElseThrow().getInstancesList();
        if (instances.stream().anyMatch(instance -> instance.getQuarantines() > 0)) {
            throw invalid("an instance was quarantined");
        }
        return instances;
    }

    private static boolean isCaughtUp(Status status) {
        return status.getInstancesList().stream().allMatch(instance -> instance.getBehindInputs() == 0);
    }

    private void pin(long pid, int core) throws IOException, InterruptedException {
        int exitCode = new ProcessBuilder(
                        "taskset", "--all-tasks", "--pid", "--cpu-list", Integer.toString(core), Long.toString(pid))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor();
        if (exitCode != 0) {
            throw invalid("cannot pin an instance to its core: core=" + core);
        }
    }

    private IllegalStateException invalid(String reason) {
        return new IllegalStateException(
                "the run of '" + setup.title() + "' is invalid, " + reason + "\n" + node.logTail());
    }

    @Override
    public void close() {
        client.close();
        cluster.close();
    }
}
