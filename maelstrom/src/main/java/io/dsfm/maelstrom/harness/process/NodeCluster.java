package io.dsfm.maelstrom.harness.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.harness.net.Network;
import io.dsfm.maelstrom.harness.net.RpcClient;
import io.dsfm.maelstrom.harness.net.RpcException;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.ratis.harness.agent.SyncAgent;
import io.dsfm.ratis.harness.fault.NodeDisk;
import io.dsfm.ratis.harness.process.LineProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Starts, kills, suspends and restarts the nodes under test, and connects their standard input and output to the
 * simulated network.
 *
 * <p>Each process gets two environment variables: {@code DSFM_MAELSTROM_DATA}, its data directory, which survives
 * restarts, and {@code DSFM_CLOCK_OFFSET_MILLIS}, the skew to apply to its clock. After a membership change, it also gets
 * {@code DSFM_MEMBERS} and {@code DSFM_JOIN}.
 *
 * <p>Threading: one thread injects faults at a time.
 */
public final class NodeCluster implements AutoCloseable {

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    private static final long STATUS_PAUSE_MILLIS = 20;
    /** The exit status of a node that has answered {@code init}, and then cannot restore its snapshot. */
    private static final int EXIT_NOT_RESTORED = 3;

    private final ClusterOptions options;
    private final Network network;
    private final Map<String, LineProcess> processes = new TreeMap<>();
    private final Map<String, Long> clockOffsetsMillis = new ConcurrentHashMap<>();
    private final Set<String> suspended = ConcurrentHashMap.newKeySet();
    private final @Nullable Path agentJar;

    /**
     * Sends clock jumps and snapshot requests. Created on first use and kept open, so that the replies, which are ignored, have a
     * destination.
     */
    private @Nullable RpcClient control;

    private final AtomicInteger killed = new AtomicInteger();
    /** Empty until the membership changes. */
    private List<String> voters = List.of();

    /** Prepares the data directories without starting any process. */
    public NodeCluster(ClusterOptions options, Network network) throws IOException {
        this.options = options;
        this.network = network;
        this.agentJar =
                options.hasAgent() ? SyncAgent.writeJar(options.directory().resolve("sync-agent.jar")) : null;
        for (String node : options.nodes()) {
            Files.createDirectories(options.dataDirectory(node));
            // Attach all nodes up front, so that the first one to start can already send to the others.
            network.attachNode(node, message -> {});
        }
    }

    public void startAll() throws IOException, InterruptedException {
        forAll(options.nodes(), this::start);
    }

    /** Starts the given nodes in parallel, and waits until each has answered {@code init}. */
    public void startAll(List<String> nodes) throws IOException, InterruptedException {
        forAll(nodes, this::start);
    }

    private void start(String node) throws IOException, InterruptedException {
        launch(node, false);
        try {
            init(node);
        } catch (RpcException e) {
            throw new IOException(
                    "node did not start: node=" + node + ", answer=" + e.getMessage() + ", log=" + options.log(node),
                    e);
        }
    }

    /**
     * Starts a node that may refuse to run because its data is damaged, and waits until it has recovered.
     *
     * @return the reason for the refusal, or null if the node has recovered
     */
    public @Nullable String recoverUnlessRefused(String node, Duration timeout)
            throws IOException, InterruptedException {
        LineProcess process = launch(node, true);
        try {
            init(node);
        } catch (RpcException e) {
            if (!awaitExit(node)) {
                throw new IOException(
                        "node rejected init but did not exit: node=" + node + ", log=" + options.log(node), e);
            }
            return e.getMessage();
        }
        // A node is fit once it has recovered any lost data, and is eligible to lead.
        boolean isFit = awaitStatus(node, timeout, status -> status.path("fit").asBoolean());
        if (!process.process().isAlive() && process.process().exitStatus() == EXIT_NOT_RESTORED) {
            network.detach(node);
            return "cannot restore its snapshot";
        }
        process.forbidExit();
        if (!isFit) {
            throw new IOException("node did not recover its data: node=" + node + ", timeout=" + timeout);
        }
        return null;
    }

    private synchronized LineProcess launch(String node, boolean mayExit) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(options.command())
                .directory(options.directory().toFile());
        Map<String, String> environment = new HashMap<>(options.environment());
        environment.put("DSFM_MAELSTROM_DATA", options.dataDirectory(node).toString());
        environment.put("DSFM_CLOCK_OFFSET_MILLIS", Long.toString(clockOffsetsMillis.getOrDefault(node, 0L)));
        if (!voters.isEmpty()) {
            List<String> members = options.nodes().stream()
                    .filter(member -> voters.contains(member) || member.equals(node))
                    .toList();
            environment.put("DSFM_MEMBERS", String.join(",", members));
            environment.put("DSFM_JOIN", Boolean.toString(!voters.contains(node)));
        }
        if (agentJar != null) {
            String agent = "-javaagent:" + agentJar + "=" + options.syncJournal(node);
            environment.merge("JAVA_TOOL_OPTIONS", agent, (given, added) -> given + " " + added);
        }
        builder.environment().putAll(environment);
        LineProcess process = LineProcess.start(
                node, builder, options.log(node), mayExit, line -> network.sendLine(node, line), network::fail);
        network.attachNode(node, message -> process.send(message.line()));
        processes.put(node, process);
        return process;
    }

    /** Sends {@code init}, waits until the node has started, and then lets client traffic reach the node. */
    private void init(String node) throws RpcException, InterruptedException {
        ObjectNode body = Message.newBody("init").put("node_id", node).put("dsfm_await_start", true);
        options.nodes().forEach(body.putArray("node_ids")::add);
        try (RpcClient client = new RpcClient(network)) {
            JsonNode reply = client.ask(node, body, Set.of(), options.startTimeout());
            if (reply.path("dsfm_started").asBoolean()) {
                // Its peers' messages have piled up meanwhile. A request behind them could be read too late for its
                // client.
                awaitStatus(node, options.startTimeout(), status -> true);
            }
            network.admitClients(node);
        }
    }

    /** Polls a running node until its status meets the condition, and returns whether it did in time. */
    private boolean awaitStatus(String node, Duration timeout, Predicate<JsonNode> condition)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        ObjectNode question = Message.newBody("dsfm_status");
        try (RpcClient client = new RpcClient(network)) {
            while (System.nanoTime() - deadline < 0
                    && network.error() == null
                    && process(node).process().isAlive()) {
                try {
                    if (condition.test(client.ask(node, question, Set.of("fit"), STATUS_TIMEOUT))) {
                        return true;
                    }
                } catch (RpcException e) {
                    // The node is busy or still starting.
                }
                TimeUnit.MILLISECONDS.sleep(STATUS_PAUSE_MILLIS);
            }
        }
        return false;
    }

    /** Updates the nodes' configuration for their next start. A node that is not among the voters will start as a new one. */
    public synchronized void configure(List<String> newVoters) {
        voters = List.copyOf(newVoters);
    }

    /** Whether the node's process is alive and not suspended. */
    public synchronized boolean isRunning(String node) {
        return process(node).process().isAlive() && !suspended.contains(node);
    }

    public NodeDisk disk(String node) {
        return new NodeDisk(options.dataDirectory(node), options.syncJournal(node));
    }

    /** Allows the node's current process to exit unprompted without failing the run. */
    public void allowExit(String node) {
        process(node).allowExit();
    }

    /** Waits for a process that is allowed to exit, and returns whether it did in time. */
    public boolean awaitExit(String node) throws InterruptedException {
        boolean exited = process(node).process().awaitExit(EXIT_TIMEOUT);
        if (exited) {
            network.detach(node);
        }
        return exited;
    }

    public int killed() {
        return killed.get();
    }

    /** The log of each node, across its restarts. */
    public List<Path> logs() {
        return options.nodes().stream().map(options::log).toList();
    }

    /** Sends SIGKILL. The data directory keeps everything that the process wrote, fsynced or not. */
    public void kill(List<String> nodes) throws IOException, InterruptedException {
        forAll(nodes, this::stop);
        killed.addAndGet(nodes.size());
    }

    /** Like {@link #kill}, but does not count as a fault. */
    public void stop(String node) throws IOException, InterruptedException {
        network.detach(node);
        process(node).kill();
    }

    /** Sends SIGSTOP. */
    public void suspend(List<String> nodes) throws IOException, InterruptedException {
        forAll(nodes, node -> process(node).process().suspend());
        suspended.addAll(nodes);
    }

    /** Sends SIGCONT. */
    public void resume(List<String> nodes) throws IOException, InterruptedException {
        forAll(nodes, node -> process(node).process().resume());
        nodes.forEach(suspended::remove);
    }

    /** Skews the node's clock by the given offset, which persists across restarts. */
    public void setClock(String node, long offsetMillis) {
        clockOffsetsMillis.put(node, offsetMillis);
        control().tell(node, Message.newBody("dsfm_clock_jump").put("offset_millis", offsetMillis));
    }

    /** Asks the node for a snapshot, without waiting. A node that is down misses the request. */
    public void requestSnapshot(String node) {
        control().tell(node, Message.newBody("dsfm_snapshot"));
    }

    private synchronized RpcClient control() {
        if (control == null) {
            control = new RpcClient(network);
        }
        return control;
    }

    private synchronized LineProcess process(String node) {
        LineProcess process = processes.get(node);
        if (process == null) {
            throw new IllegalArgumentException("not started: node=" + node);
        }
        return process;
    }

    /** Runs a task for each node in parallel, because a starting node may wait for its peers. */
    private static void forAll(List<String> nodes, NodeTask task) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(Math.max(1, nodes.size()));
        try {
            List<Future<?>> tasks = new ArrayList<>();
            for (String node : nodes) {
                tasks.add(threads.submit(() -> {
                    task.run(node);
                    return null;
                }));
            }
            for (Future<?> running : tasks) {
                running.get();
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw new IOException("operation failed on a node: nodes=" + nodes, e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    @FunctionalInterface
    private interface NodeTask {
        void run(String node) throws IOException, InterruptedException;
    }

    /**
     * Stops all processes by closing their standard input.
     *
     * @return the nodes that did not exit in time and were killed
     */
    public List<String> stopAll() throws IOException, InterruptedException {
        List<String> killedNodes = new ArrayList<>();
        for (String node : options.nodes()) {
            LineProcess process = process(node);
            network.detach(node);
            if (!process.stop(EXIT_TIMEOUT)) {
                killedNodes.add(node);
            }
        }
        return killedNodes;
    }

    /** Kills any process that is still running. */
    @Override
    public void close() throws IOException, InterruptedException {
        List<LineProcess> running;
        synchronized (this) {
            if (control != null) {
                control.close();
            }
            running = List.copyOf(processes.values());
        }
        running.forEach(process -> process.process().kill()); // signal all first, in case the wait is interrupted
        for (LineProcess process : running) {
            process.kill();
        }
    }
}
