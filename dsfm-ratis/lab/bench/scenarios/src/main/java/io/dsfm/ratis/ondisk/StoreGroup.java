package io.dsfm.ratis.ondisk;

import io.dsfm.ratis.bench.driver.ServerProcesses;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.harness.process.LineProcess;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.proto.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Three nodes of the sample's variant {@code rocks}, each started by {@code dsfm node} with default settings and a heap of 256 MB.
 * Its directory outlasts it, and a later group continues with that data.
 *
 * <p>Threading: one thread.
 */
final class StoreGroup implements AutoCloseable {

    static final List<Integer> NODES = List.of(0, 1, 2);
    static final int WINDOW = 256;
    static final Duration TIMEOUT = Duration.ofMinutes(20);

    private static final String NAME = "store";
    private static final String HOST = "127.0.0.1";
    private static final String WRITTEN_FIELD = "write_bytes: ";
    private static final long POLL_MILLIS = 10;

    private final Path workspace;
    private final Path directory;
    private final ServerProcesses processes = new ServerProcesses(this::log);

    /** The raft addresses, followed by the client addresses. */
    private final List<HostPort> addresses;

    /** {@code workspace} has the installation and the sample's project, as {@code run.sh} has created them. */
    StoreGroup(Path workspace, String name) throws IOException {
        this.workspace = workspace;
        directory = workspace.resolve(name);
        Files.createDirectories(directory.resolve("tmp"));
        Path saved = directory.resolve("addresses");
        if (Files.notExists(saved)) {
            List<Integer> ports = FreePorts.find(2 * NODES.size());
            Files.write(saved, ports.stream().map(port -> HOST + ":" + port).toList());
        }
        addresses = Files.readAllLines(saved).stream().map(HostPort::parse).toList();
    }

    private static String id(int node) {
        return "n" + (node + 1);
    }

    private HostPort clientAddress(int node) {
        return addresses.get(NODES.size() + node);
    }

    Path log(int node) {
        return directory.resolve(id(node) + ".log");
    }

    LineProcess server(int node) {
        return processes.get(node);
    }

    /** Starts nodes, and waits until they accept connections. */
    void start(List<Integer> nodes) throws IOException, InterruptedException {
        for (int node : nodes) {
            Path config = Files.write(directory.resolve(id(node) + ".yaml"), config(node));
            ProcessBuilder process = new ProcessBuilder(
                            workspace.resolve("dsfm/dsfm").toString(), "node", "--config", config.toString())
                    .directory(directory.toFile());
            var environment = process.environment();
            environment.put("DSFM_CACHE", workspace.resolve("dsfm/cds").toString());
            environment.put(
                    "DSFM_CLASSPATH",
                    workspace.resolve("store/target/store.jar").toString());
            environment.put("DSFM_JAVA_OPTS", "-Xmx256m -Djava.io.tmpdir=tmp"); // /tmp may be in memory
            processes.launchInteractive(node, process);
        }
        for (int node : nodes) {
            server(node).awaitLine("node " + id(node) + " of group " + NAME + " serves clients at", TIMEOUT);
        }
    }

    private List<String> config(int node) {
        List<String> lines = new ArrayList<>(List.of(
                "group: " + NAME,
                "node: " + id(node),
                "data-directory: " + id(node),
                "application: store",
                "variants: [rocks]",
                "members:"));
        for (int member : NODES) {
            lines.add("  - {node: %s, raft-address: '%s', client-address: '%s'}"
                    .formatted(id(member), addresses.get(member), clientAddress(member)));
        }
        return lines;
    }

    /** Shuts a node down gracefully. */
    void stop(int node) throws IOException, InterruptedException {
        server(node).process().terminate();
        if (!server(node).process().awaitExit(TIMEOUT)) {
            throw new IOException("a node did not stop in time: log=" + log(node));
        }
    }

    GroupClient connect(List<Integer> nodes) {
        return GroupClient.connect(
                ClientOptions.builder(nodes.stream().map(this::clientAddress).toList())
                        .group(NAME)
                        .window(WINDOW)
                        .deadline(TIMEOUT)
                        .build());
    }

    <T> T ask(int node, Function<NodeClient, CompletableFuture<T>> request) {
        try (NodeClient client = NodeClient.connect(clientAddress(node), NAME, TIMEOUT)) {
            return request.apply(client).join();
        }
    }

    /** Waits until a node's brief status meets a condition. */
    void await(int node, Predicate<Status> condition) throws IOException, InterruptedException {
        try (NodeClient client = NodeClient.connect(clientAddress(node), NAME, TIMEOUT)) {
            if (!Polling.until(
                    TIMEOUT, POLL_MILLIS, () -> condition.test(client.glance().join()))) {
                throw new IOException("a node did not catch up: log=" + log(node));
            }
        } catch (GroupClientException | CompletionException e) {
            throw new IOException("a node does not answer: log=" + log(node), e);
        }
    }

    /** The bytes that a node's process and its children have written to disk since its launch. */
    long writtenBytes(int node) throws IOException {
        ProcessHandle own = ProcessHandle.of(server(node).process().pid()).orElseThrow();
        long bytes = 0;
        for (ProcessHandle child : own.descendants().toList()) {
            try {
                bytes += writtenBytes(child);
            } catch (NoSuchFileException e) {
                // It has exited, so its parent's counter includes it.
            }
        }
        return bytes + writtenBytes(own);
    }

    private static long writtenBytes(ProcessHandle process) throws IOException {
        return Files.readAllLines(Path.of("/proc", String.valueOf(process.pid()), "io")).stream()
                .filter(line -> line.startsWith(WRITTEN_FIELD))
                .mapToLong(line -> Long.parseLong(line.substring(WRITTEN_FIELD.length())))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        processes.close();
    }
}
