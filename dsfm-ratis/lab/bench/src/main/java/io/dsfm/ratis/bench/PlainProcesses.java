package io.dsfm.ratis.bench;

import static io.dsfm.ratis.bench.BenchOptions.HEAP_MEGABYTES;

import io.dsfm.ratis.bench.driver.ServerProcesses;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigWriter;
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
    private static final int CONNECT_MILLIS = 1_000;

    private final BenchOptions options;
    private final Path directory;
    private final List<NodeConfig> configs = new ArrayList<>();
    private final ServerProcesses processes =
            new ServerProcesses(server -> home(server).resolve("node.log"));

    private PlainProcesses(BenchOptions options, Path directory) {
        this.options = options;
        this.directory = directory;
    }

    /** Starts the servers without waiting for them. */
    static PlainProcesses start(BenchOptions options, Path directory) {
        PlainProcesses started = new PlainProcesses(options, directory);
        try {
            started.prepare();
            for (int server = 0; server < started.configs.size(); server++) {
                started.launch(server, StartupOption.FORMAT);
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
        try {
            processes.get(server).kill();
        } catch (IOException e) {
            throw new BenchException("cannot kill a plain Ratis server: directory=" + directory, e);
        }
    }

    /** Restarts a killed server without waiting for it. */
    void restart(int server) {
        try {
            launch(server, StartupOption.RECOVER);
        } catch (IOException e) {
            throw new BenchException("cannot restart a plain Ratis server: directory=" + directory, e);
        }
    }

    /** Returns whether the condition held before the timeout. Throws if a server exits meanwhile. */
    boolean await(Duration timeout, BooleanSupplier condition) throws InterruptedException {
        try {
            return processes.await(timeout, condition);
        } catch (IOException e) {
            throw new BenchException("plain Ratis failed: " + e.getMessage(), e);
        }
    }

    private Path home(int server) {
        return directory.resolve(configs.get(server).node());
    }

    private void launch(int server, StartupOption startup) throws IOException {
        Path file = Files.createDirectories(home(server)).resolve("node.yaml");
        NodeConfigWriter.write(configs.get(server), file);
        List<String> command = NodeCommandLine.of(
                PlainRatisNode.class,
                HEAP_MEGABYTES,
                List.of(
                        file.toString(),
                        options.baseline().settings().name(),
                        options.baseline().transport().name(),
                        options.durability().name(),
                        startup.name()));
        processes.launch(server, command);
    }

    List<NodeConfig> configs() {
        return configs;
    }

    List<Long> ids() {
        return processes.pids();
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
        processes.close();
    }
}
