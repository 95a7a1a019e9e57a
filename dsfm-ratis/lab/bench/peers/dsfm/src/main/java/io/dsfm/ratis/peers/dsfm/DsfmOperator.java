package io.dsfm.ratis.peers.dsfm;

import io.dsfm.demo.bench.counter.CounterProvider;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.harness.process.LineProcess;
import io.dsfm.ratis.peers.Cluster;
import io.dsfm.ratis.peers.CountingStateMachine.State;
import io.dsfm.ratis.peers.Node;
import io.dsfm.ratis.peers.Operator;
import io.dsfm.ratis.peers.Race;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.support.process.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Operates a group as its users do: with configuration files and the {@code dsfm} launcher, whose path is in the system
 * property {@code bench.launcher}. The launcher's environment, such as {@code DSFM_CLASSPATH}, is inherited.
 */
final class DsfmOperator implements Operator {

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(10);
    private static final int REPORTED_LINES = 4;

    private final Cluster cluster;
    /** Kept open, so that polling costs the machine little. */
    private final Map<Node, NodeClient> connections = new HashMap<>();

    DsfmOperator(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public ProcessBuilder process(Node node) throws IOException {
        disconnect(node);
        Files.writeString(configFile(node), config(node));
        ProcessBuilder process = new ProcessBuilder(
                launcher(), "node", "--config", configFile(node).toString());
        process.environment().put("DSFM_JAVA_OPTS", String.join(" ", node.jvmOptions()));
        return process;
    }

    private static String launcher() {
        return System.getProperty("bench.launcher", "dsfm");
    }

    private static Path configFile(Node node) {
        return node.directory().resolve("node.yaml");
    }

    private String config(Node node) {
        String variants = cluster.option(DsfmSystem.VARIANTS, "")
                .formatted(Race.tombstonePercent(node, 0), Race.tombstonePercent(node, 1));
        List<String> lines = new ArrayList<>(List.of(
                "group: " + DsfmSystem.GROUP,
                "node: " + DsfmSystem.id(node),
                "data-directory: data",
                "application: " + cluster.option(DsfmSystem.APPLICATION, CounterProvider.APPLICATION),
                "variants: [" + variants + "]",
                "release: " + cluster.option(DsfmSystem.RELEASE, ""),
                cluster.option(DsfmSystem.MORE_SETTINGS, ""),
                "members:"));
        for (Node member : cluster.nodes()) {
            lines.add("  - {node: " + DsfmSystem.id(member) + ", raft-address: '" + member.address(DsfmSystem.RAFT_PORT)
                    + "', client-address: '" + DsfmSystem.clientAddress(member) + "'}");
        }
        return String.join("\n", lines) + "\n";
    }

    @Override
    public String startedLine(Node node) {
        return "node " + DsfmSystem.id(node) + " of group " + DsfmSystem.GROUP + " serves clients at";
    }

    /** The digest covers the state and all outputs. */
    @Override
    public State state(Node node, LineProcess server) throws IOException {
        InstanceStatus instance = ask(node, NodeClient::status).getInstances(0);
        return new State(instance.getSequence(), instance.getDigest());
    }

    /** The full status would interrupt the instances and collect every metric, whereas the peers only read a field. */
    @Override
    public long count(Node node, LineProcess server) throws IOException {
        return ask(node, NodeClient::glance).getInstances(0).getSequence();
    }

    private <T> T ask(Node node, Function<NodeClient, CompletableFuture<T>> request) throws IOException {
        try {
            NodeClient connection = connections.computeIfAbsent(
                    node, key -> NodeClient.connect(DsfmSystem.clientAddress(key), DsfmSystem.GROUP, STATUS_TIMEOUT));
            return request.apply(connection).join();
        } catch (GroupClientException | CompletionException e) {
            disconnect(node);
            throw new IOException("no status: node=" + DsfmSystem.id(node) + ", " + e.getMessage(), e);
        }
    }

    private void disconnect(Node node) {
        NodeClient connection = connections.remove(node);
        if (connection != null) {
            connection.close();
        }
    }

    @Override
    public void snapshot(Map<Node, LineProcess> servers) throws IOException, InterruptedException {
        command("snapshot", servers.keySet().stream().map(DsfmSystem::id).toList());
    }

    @Override
    public boolean stop(Node node, LineProcess server) throws IOException, InterruptedException {
        command("safe-to-stop", List.of(DsfmSystem.id(node)));
        server.process().terminate();
        return server.process().awaitExit(TIMEOUT);
    }

    /** Runs an administrative command, and fails with the end of its output unless it succeeds in time. */
    private void command(String name, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(launcher(), name));
        command.addAll(arguments);
        command.addAll(List.of("--config", configFile(cluster.nodes().get(0)).toString()));
        command.addAll(List.of("--deadline", TIMEOUT.toSeconds() + "s"));
        Path log = Files.createTempFile(cluster.disk(), name, ".log");
        SupervisedProcess process = SupervisedProcess.start(command, log);
        process.killOnShutdown();
        if (!process.awaitExit(TIMEOUT.multipliedBy(2))) {
            process.killAndWait();
        }
        if (process.exitStatus() != 0) {
            List<String> lines = Files.readAllLines(log);
            throw new IOException("'dsfm " + name + "' failed: exitStatus=" + process.exitStatus() + ", output="
                    + String.join(" / ", lines.subList(Math.max(0, lines.size() - REPORTED_LINES), lines.size())));
        }
    }

    @Override
    public void close() {
        cluster.nodes().forEach(this::disconnect);
    }
}
