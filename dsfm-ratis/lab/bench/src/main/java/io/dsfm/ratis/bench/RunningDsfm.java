package io.dsfm.ratis.bench;

import static io.dsfm.ratis.bench.BenchOptions.HEAP_MEGABYTES;
import static io.dsfm.ratis.bench.BenchOptions.START_TIMEOUT;

import io.dsfm.ratis.bench.driver.DsfmDriver;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.ClientThreads;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.DurationText;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.config.SizeText;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.Durability;
import io.dsfm.ratis.raft.server.RatisSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** A DSFM group of standard nodes, used through the standard client. */
final class RunningDsfm implements RunningSystem {

    private static final String GROUP = "local";
    private static final long POLL_MILLIS = 50;
    /** Clients connect in batches of this size, because cold nodes cannot open 1,000 sessions within the deadline. */
    private static final int CONNECTING_MAX = 50;

    private final LocalCluster cluster;
    private final List<GroupClient> clients = new ArrayList<>();
    /** One for each client. */
    private final List<DsfmDriver> drivers = new ArrayList<>();

    private final ClientThreads threads = ClientThreads.of(Runtime.getRuntime().availableProcessors());
    private final Durability durability;
    private volatile boolean hasUnconfirmedResult;
    private volatile boolean hasKilled;

    private RunningDsfm(LocalCluster cluster, BenchOptions options) {
        this.cluster = cluster;
        this.durability = options.durability();
    }

    /** Starts the nodes, and waits for a leader and all client sessions. */
    static RunningDsfm start(BenchOptions options, Path directory) {
        Subject subject = options.subject();
        Certificates certificates = options.hasTls() ? Certificates.in(directory.resolveSibling(GROUP + "-tls")) : null;
        Map<String, NodeConfig.Tls> tls = new LinkedHashMap<>();
        for (int i = 1; certificates != null && i <= subject.nodes(); i++) {
            tls.put("n" + i, certificates.node(GROUP, "n" + i, NodeConfig.ClientCertificates.NONE));
        }
        // An out-of-process instance gets the same JIT flags and heap size as the nodes.
        List<String> flags = new ArrayList<>(NodeCommandLine.compilerFlags());
        flags.add("-Xmx" + HEAP_MEGABYTES + "m");
        ProcessOptions process = ProcessOptions.of(flags.toArray(String[]::new));
        LocalCluster cluster =
                LocalCluster.start(ClusterOptions.of(subject.application(), directory, subject.variantNames())
                        .withConfiguration(config -> config.with(subject.release())
                                .withInstances(subject.profiles(config.members().indexOf(config.self()), process))
                                .with(subject.entries().of(config.limits()))
                                .with(new NodeConfig.Arbitration(
                                        options.policy(),
                                        config.arbiter().dispute(),
                                        config.arbiter().stall()))
                                .with(tls.get(config.node())))
                        .withFlags(List.of("-D" + Durability.PROPERTY + "="
                                + options.durability().label()))
                        .withHeapMegabytes(HEAP_MEGABYTES)
                        .withStartTimeout(START_TIMEOUT));
        RunningDsfm started = new RunningDsfm(cluster, options);
        try {
            cluster.awaitLeader(START_TIMEOUT);
            started.requireDurability(START_TIMEOUT);
            for (int i = 0; i < subject.clients(); i++) {
                started.connect(RunningSystem.clientId(i), subject.release());
                if ((i + 1) % CONNECTING_MAX == 0) {
                    started.awaitSessions();
                }
            }
            started.awaitSessions();
            return started;
        } catch (RuntimeException e) {
            started.close();
            throw e;
        }
    }

    private void connect(long clientId, NodeConfig.Release level) {
        var options =
                new ClientOptions(cluster.clientAddresses(), GROUP, clientId, MAX_IN_FLIGHT, Workload.REQUEST_TIMEOUT);
        GroupClient client = threads.connect(options.with(cluster.nodes().get(0).tls()));
        clients.add(client);
        drivers.add(new DsfmDriver(client, level, reason -> onUnconfirmed()));
    }

    /** Until a node is killed, every provisional result must be confirmed. Otherwise, all later requests fail. */
    private void onUnconfirmed() {
        if (!hasKilled) {
            hasUnconfirmedResult = true;
        }
    }

    private void awaitSessions() {
        try {
            CompletableFuture.allOf(clients.stream().map(GroupClient::ready).toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw new BenchException(
                    "a client could not open a session: clients=" + clients.size() + ", " + e.getCause(), e);
        }
    }

    /** Reads the node's fsync metric, retrying while a busy node does not respond. */
    private static double fsyncMetric(NodeProcess node, long deadlineNanos) {
        Optional<Status> status = node.status();
        while (status.isEmpty() && node.isAlive() && System.nanoTime() - deadlineNanos < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            status = node.status();
        }
        return status.map(found -> found.getMetricsOrDefault(Durability.METRIC, Double.NaN))
                .orElse(Double.NaN);
    }

    /** Confirms from each node's metrics that the requested durability took effect. */
    private void requireDurability(Duration timeout) {
        int expected = durability == Durability.SYNCED ? 1 : 0;
        for (NodeProcess node : cluster.nodes()) {
            double found = fsyncMetric(node, System.nanoTime() + timeout.toNanos());
            if (found != expected) {
                throw new BenchException("a node did not apply the requested durability: node=" + node.id()
                        + ", durability=" + durability.label() + ", " + Durability.METRIC + "=" + found);
            }
        }
    }

    @Override
    public String name() {
        return "group";
    }

    @Override
    public Map<String, String> settings() {
        NodeConfig config = cluster.nodes().get(0).config();
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("what", "a group of " + cluster.nodes().size() + " nodes");
        settings.put("arbiter.policy", config.arbiter().policy());
        settings.put("release", config.release().name().toLowerCase(Locale.ROOT));
        settings.put("durability", durability.label());
        settings.put("transport", "DSFM's pipelined transport on Netty");
        settings.put(
                "tls",
                config.tls() == null ? "none" : "1.3 (JDK); mutual between nodes, server certificate only for clients");
        settings.put("client", clients.size() == 1 ? "one GroupClient" : clients.size() + " GroupClients");
        settings.put(
                "variants",
                cluster.nodes().stream()
                        .map(node -> node.config().instances().stream()
                                .map(InstanceProfile::label)
                                .toList())
                        .toList()
                        .toString());
        NodeConfig.Limits limits = config.limits();
        settings.put(
                "entries",
                limits.entriesInFlight() + " in flight, each up to " + limits.entryInputs() + " inputs and "
                        + SizeText.format(limits.entryBytes()));
        NodeConfig.Timeouts timeouts = config.timeouts();
        settings.put(
                "pauses",
                "replication-pause " + DurationText.format(timeouts.replicationPause()) + " (local), flush-pause "
                        + DurationText.format(timeouts.flushPause()) + " (local, covered)");
        settings.putAll(PlainSettings.describe(RatisSettings.properties(config, config.dataDirectory(), durability)));
        return settings;
    }

    @Override
    public int clients() {
        return clients.size();
    }

    @Override
    public CompletableFuture<Result> submit(int client, byte[] input) {
        CompletableFuture<Result> result = drivers.get(client).submit(input);
        if (hasUnconfirmedResult) {
            return CompletableFuture.failedFuture(new BenchException("a provisional result was not confirmed"));
        }
        return result;
    }

    /** Adds how often each of the leader's instances finished first, and by how much. */
    @Override
    public Map<String, String> state() {
        Map<String, String> state = new LinkedHashMap<>(RunningSystem.super.state());
        List<InstanceStatus> instances = cluster.awaitLeader(RECOVERY_TIMEOUT)
                .status()
                .map(Status::getInstancesList)
                .filter(several -> several.size() > 1)
                .orElse(List.of());
        for (InstanceStatus instance : instances) {
            long all = Math.max(1, instance.getWins() + instance.getDuplicates());
            state.put(
                    "leader's instance " + instance.getOrdinal() + ", " + instance.getName(),
                    String.format(
                            Locale.ROOT,
                            "first for %.0f %% of its outputs, ahead by %.0f µs (p50), %.0f µs (p99)",
                            100.0 * instance.getWins() / all,
                            instance.getLeadMedianNanos() / 1e3,
                            instance.getLeadP99Nanos() / 1e3));
        }
        return state;
    }

    @Override
    public List<Long> serverProcesses() {
        return cluster.nodes().stream().map(NodeProcess::pid).toList();
    }

    @Override
    public int awaitLeader() {
        return cluster.nodes().indexOf(cluster.awaitLeader(RECOVERY_TIMEOUT));
    }

    @Override
    public void kill(int server) {
        hasKilled = true;
        NodeProcess node = cluster.nodes().get(server);
        node.kill();
        node.awaitExit();
    }

    @Override
    public void restart(int server) throws InterruptedException {
        NodeProcess node = cluster.nodes().get(server);
        node.restart();
        long target = cluster.awaitLeader(RECOVERY_TIMEOUT)
                .status()
                .map(Status::getCommitIndex)
                .orElse(0L);
        LongSupplier applied = () -> node.status().map(Status::getAppliedIndex).orElse(-1L);
        if (!Polling.until(RECOVERY_TIMEOUT, POLL_MILLIS, () -> applied.getAsLong() >= target)) {
            throw new BenchException(
                    "a restarted node did not catch up: node=" + node.id() + ", log=" + node.logFile());
        }
    }

    @Override
    public void close() {
        threads.close();
        cluster.close();
    }
}
