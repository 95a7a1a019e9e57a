package io.dsfm.ratis.bench;

import static io.dsfm.ratis.bench.BenchOptions.HEAP_MEGABYTES;

import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigWriter;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.support.process.SupervisedProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;

/**
 * The server processes of a plain Ratis group. They use the same JVM, class path, flags and heap as the DSFM nodes, and
 * exit when their standard input closes, so they cannot outlive the benchmark.
 *
 * <p>Threading: one thread.
 */
final class PlainProcesses implements AutoCloseable {

    private static final String GROUP = "plain";
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final int CONNECT_MILLIS = 1_000;
    private static final long POLL_MILLIS = 100;

    private final BenchOptions options;
    private final Path directory;
    private final List<NodeConfig> configs = new ArrayList<>();
    private final List<SupervisedProcess> processes = new ArrayList<>();

    private PlainProcesses(BenchOptions options, Path directory) {
        this.options = options;
        this.directory = directory;
    }

    /** Starts the servers without waiting for them. */
    static PlainProcesses start(BenchOptions options, Path directory) {
        PlainProcesses started = new PlainProcesses(options, directory);
        try {
            started.prepare();
            for (NodeConfig config : started.configs) {
                started.processes.add(started.launch(config, StartupOption.FORMAT));
            }
            return started;
        } catch (IOException | RuntimeException e) {
            started.close();
            throw new BenchException("cannot start the plain Ratis servers: directory=" + directory, e);
        }
    }

    private void prepare() {
        int count = options.subject().variants().size();
        // a configuration requires a client port, although it is unused
        List<Integer> ports = FreePorts.find(2 * count);
        List<NodeConfig.Member> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(new NodeConfig.Member(
                    "p" + (i + 1),
                    new HostPort("127.0.0.1", ports.get(2 * i)),
                    new HostPort("127.0.0.1", ports.get(2 * i + 1))));
        }
        Certificates certificates = options.hasTls() ? Certificates.in(directory.resolveSibling(GROUP + "-tls")) : null;
        for (int i = 0; i < count; i++) {
            String node = members.get(i).node();
            NodeConfig config = new NodeConfig(
                    GROUP,
                    node,
                    directory.resolve(node).resolve("data"),
                    members,
                    options.subject().application(),
                    options.subject().variantNames().get(i).subList(0, 1),
                    NodeConfig.Release.COMMITTED,
                    NodeConfig.Arbitration.DEFAULT,
                    NodeConfig.Timeouts.DEFAULT,
                    NodeConfig.Limits.DEFAULT,
                    NodeConfig.Snapshots.DEFAULT,
                    NodeConfig.SessionLimits.DEFAULT);
            configs.add(
                    certificates == null
                            ? config
                            : config.with(certificates.node(GROUP, node, NodeConfig.ClientCertificates.NONE)));
        }
    }

    /** Sends SIGKILL to a server and waits for it to exit. */
    void kill(int server) throws InterruptedException {
        processes.get(server).kill();
        processes.get(server).awaitExit(SupervisedProcess.SIGNAL_TIMEOUT);
    }

    /** Restarts a killed server without waiting for it. */
    void restart(int server) {
        try {
            processes.set(server, launch(configs.get(server), StartupOption.RECOVER));
        } catch (IOException e) {
            throw new BenchException("cannot restart a plain Ratis server: directory=" + directory, e);
        }
    }

    /** Returns whether the condition held before the timeout. Throws if a server exits meanwhile. */
    boolean await(Duration timeout, BooleanSupplier condition) throws InterruptedException {
        return Polling.until(timeout, POLL_MILLIS, () -> {
            requireAlive();
            return condition.getAsBoolean();
        });
    }

    private SupervisedProcess launch(NodeConfig config, StartupOption startup) throws IOException {
        Path home = Files.createDirectories(directory.resolve(config.node()));
        Path file = home.resolve("node.yaml");
        NodeConfigWriter.write(config, file);
        List<String> command = NodeCommandLine.of(
                PlainRatisNode.class,
                HEAP_MEGABYTES,
                List.of(
                        file.toString(),
                        options.baseline().settings().name(),
                        options.baseline().transport().name(),
                        options.durability().name(),
                        startup.name()));
        return SupervisedProcess.start(command, home.resolve("node.log"));
    }

    List<NodeConfig> configs() {
        return configs;
    }

    List<Long> ids() {
        return processes.stream().map(SupervisedProcess::pid).toList();
    }

    private void requireAlive() {
        for (int i = 0; i < processes.size(); i++) {
            if (!processes.get(i).isAlive()) {
                throw new BenchException("a plain Ratis server exited: node="
                        + configs.get(i).node() + ", exitStatus="
                        + processes.get(i).exitStatus() + ", directory=" + directory);
            }
        }
    }

    boolean areListening() {
        for (NodeConfig config : configs) {
            HostPort address = config.self().raftAddress();
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS);
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        processes.forEach(SupervisedProcess::closeStdin);
        try {
            for (SupervisedProcess process : processes) {
                if (!process.awaitExit(STOP_TIMEOUT)) {
                    process.kill();
                    process.awaitExit(STOP_TIMEOUT);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            processes.forEach(SupervisedProcess::kill);
        }
    }
}
