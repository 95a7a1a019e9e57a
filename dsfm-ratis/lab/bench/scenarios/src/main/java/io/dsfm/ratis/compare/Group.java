package io.dsfm.ratis.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.bench.driver.ServerProcesses;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.harness.process.ProcessUsage;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.scenario.ScenarioCommand;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.tls.ClientTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes of one build, each started by {@code dsfm node} as an operator would.
 *
 * <p>Threading: one thread.
 */
final class Group implements AutoCloseable {

    static final int NODES = 3;
    static final int WINDOW = 4_096;

    private static final String NAME = "compare";
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Build build;
    private final Setup setup;
    private final Path directory;
    private final ServerProcesses processes;
    private final List<HostPort> raftAddresses = freeAddresses();
    private final List<HostPort> clientAddresses = freeAddresses();
    private final List<HostPort> httpAddresses = freeAddresses();
    private @Nullable ClientTls tls;

    /** Takes the directory for the nodes' logs, which outlast the group. */
    Group(Build build, Setup setup, Path logs) throws IOException {
        this.build = build;
        this.setup = setup;
        directory = Files.createTempDirectory(ScenarioCommand.scratchDirectory(), "group");
        processes = new ServerProcesses(node -> logs.resolve(id(node) + ".log"));
    }

    private static List<HostPort> freeAddresses() {
        return FreePorts.find(NODES).stream()
                .map(port -> new HostPort(HOST, port))
                .toList();
    }

    static String id(int node) {
        return "n" + (node + 1);
    }

    /** Starts the nodes, and waits until all are ready. */
    void start(String jvmOptions) throws IOException, InterruptedException, ConfigException {
        Certificates certificates = setup == Setup.TLS ? Certificates.in(directory.resolve("tls")) : null;
        tls = certificates == null ? null : ClientTls.trusting(certificates.trust());
        for (int node = 0; node < NODES; node++) {
            Files.writeString(configFile(node), config(node, certificates));
        }
        Map<String, String> environment = Map.of(
                "DSFM_CLASSPATH",
                build.home().resolve(setup.jar()).toString(),
                "DSFM_JAVA_OPTS",
                "-Xms256m -Xmx1g " + jvmOptions + " " + Objects.toString(System.getenv("DSFM_JAVA_OPTS"), ""));
        for (int node = 0; node < NODES; node++) {
            String config = configFile(node).toString();
            processes.launch(node, build.command(environment, "node", "--config", config));
        }
        if (!processes.await(TIMEOUT, this::isReady)) {
            throw new IOException("the nodes are not ready: timeout=" + TIMEOUT);
        }
    }

    Path configFile(int node) {
        return directory.resolve(id(node) + ".yaml");
    }

    private String config(int node, @Nullable Certificates certificates) {
        List<String> lines = new ArrayList<>(
                List.of("group: " + NAME, "node: " + id(node), "data-directory: " + id(node), setup.settings()));
        if (certificates != null) {
            NodeConfig.Tls files = certificates.node(NAME, id(node), NodeConfig.ClientCertificates.NONE);
            lines.add("tls: {certificate: '%s', key: '%s', trust: '%s'}"
                    .formatted(files.certificate(), files.key(), files.trust()));
        }
        lines.add("members:");
        for (int i = 0; i < NODES; i++) {
            lines.add("  - {node: %s, raft-address: '%s', client-address: '%s', http-address: '%s'}"
                    .formatted(id(i), raftAddresses.get(i), clientAddresses.get(i), httpAddresses.get(i)));
        }
        return String.join("\n", lines) + "\n";
    }

    private boolean isReady() {
        try {
            return askAll(NodeClient::status).stream().allMatch(Status::getReady);
        } catch (GroupClientException | CompletionException e) {
            return false; // a node is still starting
        }
    }

    GroupClient connect() {
        return GroupClient.connect(new ClientOptions(clientAddresses, NAME, 1, WINDOW, TIMEOUT).with(tls));
    }

    <T> List<T> askAll(Function<NodeClient, CompletableFuture<T>> request) {
        List<T> answers = new ArrayList<>();
        for (HostPort address : clientAddresses) {
            try (NodeClient client = NodeClient.connect(address, NAME, tls, TIMEOUT)) {
                answers.add(request.apply(client).join());
            }
        }
        return answers;
    }

    /** Makes all nodes take a snapshot simultaneously, as they do when one is due. */
    CompletableFuture<Void> snapshotAll() {
        List<CompletableFuture<?>> snapshots = new ArrayList<>();
        for (HostPort address : clientAddresses) {
            NodeClient client = NodeClient.connect(address, NAME, tls, TIMEOUT);
            snapshots.add(client.snapshot().whenCompleteAsync((taken, failure) -> client.close()));
        }
        return CompletableFuture.allOf(snapshots.toArray(CompletableFuture<?>[]::new));
    }

    /** The index of the last entry in the longest log. */
    long lastIndex() {
        return askAll(NodeClient::status).stream()
                .mapToLong(Status::getLastLogIndex)
                .max()
                .orElseThrow();
    }

    /** How often a node has fsynced its log, on average. */
    double fsyncs() throws IOException {
        double sum = 0;
        for (HostPort address : httpAddresses) {
            try (InputStream page =
                    URI.create("http://" + address + "/metrics").toURL().openStream()) {
                sum += new String(page.readAllBytes(), UTF_8)
                        .lines()
                        .filter(line -> line.startsWith("ratis_log_sync_seconds_count"))
                        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                        .findFirst()
                        .orElseThrow(() -> new IOException("a node does not count its fsyncs: address=" + address));
            }
        }
        return sum / NODES;
    }

    /** The CPU time of all nodes; NaN if it is unknown. */
    double cpuMicros() {
        long nanos = ProcessUsage.cpuNanos(pids());
        return nanos == ProcessUsage.UNKNOWN ? Double.NaN : nanos / 1e3;
    }

    List<Long> pids() {
        return processes.pids();
    }

    /** Kills the nodes and their shadows' processes, and deletes their data. */
    @Override
    public void close() throws IOException {
        List<ProcessHandle> shadows = pids().stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .flatMap(ProcessHandle::descendants)
                .toList();
        processes.close();
        shadows.forEach(ProcessHandle::destroyForcibly);
        FileTree.delete(directory);
    }
}
