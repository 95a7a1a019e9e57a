package io.dsfm.ratis.peers;

import io.dsfm.ratis.bench.driver.ServerProcesses;
import io.dsfm.ratis.harness.process.GcLogs;
import io.dsfm.ratis.harness.process.LineProcess;
import io.dsfm.ratis.harness.process.ProcessUsage;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** The server processes of one setup. Closing it kills them and deletes their directories. */
final class ServerCluster implements AutoCloseable {

    private static final int SIZE = 3;
    private static final long POLL_MILLIS = 100;

    private final Operator operator;
    private final Cluster cluster;
    private final Path logs;
    private final ServerProcesses servers;

    private final Thread cleanUpAtExit = new Thread(this::cleanUp);

    private ServerCluster(SystemUnderTest system, Cluster cluster, Path logs) {
        this.operator = system.operator(cluster);
        this.cluster = cluster;
        this.logs = logs;
        this.servers = new ServerProcesses(node -> logs.resolve("node" + node + ".log"));
        Runtime.getRuntime().addShutdownHook(cleanUpAtExit);
    }

    static ServerCluster start(SystemUnderTest system, Setup setup, Path logs) throws Exception {
        Path disk = Files.createTempDirectory("bench-peers-");
        Path memory = Path.of("/dev/shm");
        Cluster cluster = new Cluster(
                system.name(),
                setup.options(),
                SIZE,
                freePorts(),
                disk,
                Files.isWritable(memory) ? memory.resolve(disk.getFileName()) : disk.resolve("memory"));
        Files.createDirectories(logs);
        ServerCluster started = new ServerCluster(system, cluster, logs);
        try {
            for (Node node : cluster.nodes()) {
                started.launch(node);
            }
            for (Node node : cluster.nodes()) {
                started.awaitStarted(node);
            }
            return started;
        } catch (Exception e) {
            started.close();
            throw e;
        }
    }

    /** Starts the node's process, without waiting for it. */
    void launch(Node node) throws IOException {
        Files.createDirectories(node.directory());
        Files.createDirectories(node.sharedMemory());
        Files.createDirectories(node.temporaryDirectory());
        ProcessBuilder process = operator.process(node);
        if (cluster.hasPrivateNetwork()) {
            process = PrivateNetwork.onNode(node.index(), process);
        }
        servers.launchInteractive(node.index(), process);
    }

    void awaitStarted(Node node) throws IOException, InterruptedException {
        servers.get(node.index()).awaitLine(operator.startedLine(node), Operator.TIMEOUT);
    }

    Cluster cluster() {
        return cluster;
    }

    /** All nodes, the followers first. */
    List<Node> leaderLast(int leader) {
        List<Node> nodes = new ArrayList<>(cluster.nodes());
        nodes.add(nodes.remove(leader));
        return nodes;
    }

    long pid(int node) {
        return servers.get(node).process().pid();
    }

    GcLogs gcLogs() {
        return new GcLogs(cluster.sharedMemory());
    }

    /** Sends SIGKILL, and waits until the process is gone. */
    void kill(Node node) throws IOException, InterruptedException {
        servers.get(node.index()).kill();
    }

    void suspend(Node node) throws IOException, InterruptedException {
        servers.get(node.index()).process().suspend();
    }

    void stop(Node node) throws IOException, InterruptedException {
        if (!operator.stop(node, servers.get(node.index()))) {
            throw new IOException("a node did not stop in time: node=" + node.index());
        }
    }

    /** Makes those of the nodes that are running take a snapshot. */
    void snapshot(List<Node> leaderLast) throws IOException, InterruptedException {
        Map<Node, LineProcess> running = new LinkedHashMap<>();
        for (Node node : leaderLast) {
            if (servers.get(node.index()).process().isAlive()) {
                running.put(node, servers.get(node.index()));
            }
        }
        operator.snapshot(running);
    }

    /** The number of requests that the node has applied. */
    long count(Node node) throws IOException, InterruptedException {
        return operator.count(node, servers.get(node.index()));
    }

    /** Waits until the node has applied as many requests as {@code count} returned one poll earlier. */
    void awaitCount(Node node, LongSupplier count) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + Operator.TIMEOUT.toNanos();
        while (true) {
            long expected = count.getAsLong();
            Thread.sleep(POLL_MILLIS);
            long applied = count(node);
            if (applied >= expected) {
                return;
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("a node did not catch up: node=" + node.index() + ", count=" + applied
                        + ", expectedCount=" + expected);
            }
        }
    }

    /** The state of every server, except those that were killed or stopped on purpose. */
    List<CountingStateMachine.State> states() throws Exception {
        List<CountingStateMachine.State> states = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            LineProcess server = servers.get(node.index());
            if (!server.process().isExitExpected()) {
                states.add(operator.state(node, server));
            }
        }
        return states;
    }

    /** The highest peak RSS of any server. */
    long peakResidentBytes() {
        return servers.pids().stream()
                .mapToLong(ProcessUsage::peakResidentBytes)
                .max()
                .orElseThrow();
    }

    @Override
    public void close() {
        operator.close();
        cleanUp();
        Runtime.getRuntime().removeShutdownHook(cleanUpAtExit);
    }

    private void cleanUp() {
        servers.close();
        try {
            if (!servers.pids().isEmpty()) {
                gcLogs().copyTo(logs);
            }
            FileTree.delete(cluster.sharedMemory());
            FileTree.delete(cluster.disk());
        } catch (IOException e) {
            System.err.println("cannot delete the servers' files: directory=" + cluster.disk() + ", " + e);
        }
    }

    /** Finds a block of free ports below the ephemeral range. */
    private static int freePorts() throws IOException {
        int length = SIZE * Cluster.PORTS_PER_NODE;
        for (int attempt = 0; attempt < 100; attempt++) {
            int base = 12_000 + ThreadLocalRandom.current().nextInt(600) * length;
            if (IntStream.range(base, base + length).allMatch(ServerCluster::isFree)) {
                return base;
            }
        }
        throw new IOException("no block of free ports found");
    }

    private static boolean isFree(int port) {
        try (ServerSocket tcp = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                DatagramSocket udp =
                        new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
            return tcp.isBound() && udp.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
