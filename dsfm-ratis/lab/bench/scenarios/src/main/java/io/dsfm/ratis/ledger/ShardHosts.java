package io.dsfm.ratis.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.bench.ledger.ShardedLedger;
import io.dsfm.bench.ledger.TableLedger;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.ServerProcesses;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.harness.process.ProcessUsage;
import io.dsfm.ratis.proto.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Processes that each host a node of every shard, with the leaders spread over them. An unsharded group runs in the same way. */
final class ShardHosts implements AutoCloseable {

    private static final String HOST = "127.0.0.1";
    private static final int HEAP_MEGABYTES = 1024;
    private static final int MEBIBYTE = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)\\s*$");

    private final Path directory;
    private final int nodes;
    private final ShardMap map;
    private final ServerProcesses processes = new ServerProcesses(this::log);

    /** Starts the processes without waiting for them. */
    ShardHosts(Path directory, int nodes, int shards, boolean isSharded) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.nodes = nodes;
        map = new ShardMap(IntStream.range(0, shards)
                .mapToObj(shard -> new NamedGroup("ledger-" + shard, freeAddresses()))
                .toList());
        Files.writeString(directory.resolve("shards.yaml"), map.toYaml());
        List<String> configs = IntStream.range(0, shards)
                .mapToObj(shard -> config(shard, isSharded))
                .toList();
        for (int node = 0; node < nodes; node++) {
            List<Path> files = new ArrayList<>();
            for (String config : configs) {
                Path file = directory.resolve(name(node) + "-" + files.size() + ".yaml");
                files.add(Files.writeString(file, "node: " + name(node) + "\n" + config));
            }
            processes.launch(node, NodeCommandLine.ofNodes(files, HEAP_MEGABYTES));
        }
    }

    private List<HostPort> freeAddresses() {
        return FreePorts.find(nodes).stream()
                .map(port -> new HostPort(HOST, port))
                .toList();
    }

    private static String name(int node) {
        return "n" + (node + 1);
    }

    private Path log(int node) {
        return directory.resolve(name(node) + ".log");
    }

    /** The election timeouts are the defaults, because they set the heartbeats of an idle shard. */
    private String config(int shard, boolean isSharded) {
        NamedGroup group = map.shards().get(shard);
        StringBuilder text = new StringBuilder(
                """
                group: %1$s
                data-directory: %1$s-${node}
                application: %2$s
                variants: [heap]
                leader-return-delay: 1s
                """.formatted(group.name(), isSharded ? ShardedLedger.APPLICATION : TableLedger.APPLICATION));
        text.append(isSharded ? "shards: shards.yaml\n" : "").append("members:\n");
        List<HostPort> raft = freeAddresses();
        for (int node = 0; node < nodes; node++) {
            text.append("  - {node: %s, raft-address: '%s', client-address: '%s', leader-priority: %s}\n"
                    .formatted(name(node), raft.get(node), group.addresses().get(node), node == shard % nodes ? 1 : 0));
        }
        return text.toString();
    }

    ShardMap map() {
        return map;
    }

    /** Waits until every shard has its preferred leader. */
    void awaitLeaders() throws IOException, InterruptedException {
        for (int shard = 0; shard < map.size(); shard++) {
            NamedGroup group = map.shards().get(shard);
            int node = shard % nodes;
            if (!Polling.until(TIMEOUT, 200, () -> leads(group, node))) {
                throw new IllegalStateException(
                        name(node) + " does not lead " + group.name() + ":\n" + Files.readString(log(node)));
            }
        }
    }

    private boolean leads(NamedGroup group, int node) throws IOException {
        if (!processes.get(node).process().isAlive()) {
            throw new IllegalStateException(name(node) + " has exited:\n" + Files.readString(log(node)));
        }
        try {
            return status(group, node).getLeaderReady();
        } catch (GroupClientException | CompletionException e) {
            return false;
        }
    }

    private static Status status(NamedGroup group, int node) {
        try (NodeClient client = NodeClient.connect(group.addresses().get(node), group.name(), TIMEOUT)) {
            return client.status().join();
        }
    }

    /** Returns the CPU time of all processes. */
    long cpuNanos() {
        long nanos = ProcessUsage.cpuNanos(processes.pids());
        if (nanos == ProcessUsage.UNKNOWN) {
            throw new IllegalStateException(
                    "a node process has exited, or its CPU time is unknown: directory=" + directory);
        }
        return nanos;
    }

    /** The mean of the processes, or for connections and sessions, of the nodes. Runs a full garbage collection in each process. */
    Figures footprint() throws IOException, InterruptedException {
        double heapBytes = 0;
        double threads = 0;
        for (long pid : processes.pids()) {
            heapBytes += liveBytes(pid);
            threads += ProcessUsage.threads(pid);
        }
        double connections = 0;
        double sessions = 0;
        for (NamedGroup group : map.shards()) {
            for (int node = 0; node < nodes; node++) {
                Status status = status(group, node);
                connections += status.getConnections() - 1; // without the one that asks
                sessions += status.getSessions();
            }
        }
        double residentBytes = ProcessUsage.residentBytes(processes.pids());
        int allNodes = nodes * map.size();
        return new Figures()
                .add("heapMebibytes", heapBytes / MEBIBYTE / nodes)
                .add("residentMebibytes", residentBytes / MEBIBYTE / nodes)
                .add("threads", threads / nodes)
                .add("connections", connections / allNodes)
                .add("sessions", sessions / allNodes);
    }

    /** A histogram forces a full collection, whereas the nodes' options make {@code GC.run} concurrent. */
    private static long liveBytes(long pid) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process histogram = new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String output = new String(histogram.getInputStream().readAllBytes(), UTF_8);
        Matcher total = LIVE_BYTES.matcher(output);
        if (histogram.waitFor() != 0 || !total.find()) {
            throw new IOException("jcmd has not measured the heap: pid=" + pid + ", output=" + output);
        }
        return Long.parseLong(total.group(1));
    }

    @Override
    public void close() {
        processes.close();
    }
}
