package io.dsfm.system;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Nodes of the ledger that the launcher starts, n1 and n3 on the {@link OtherJdk} and n2 on this one. While a test waits
 * here, it is their supervisor: it restarts each node that has ended by itself.
 *
 * <p>Threading: the test's thread.
 */
final class MixedJdkGroup implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 50;

    private final String name;
    private final Workspace workspace;
    private final Path launcher;
    private final Path otherJdk = OtherJdk.find();
    private final Map<String, HostPort> addresses = new LinkedHashMap<>();
    /** The nodes that are meant to be running. */
    private final Map<String, Program> running = new TreeMap<>();

    private final List<Program> started = new ArrayList<>();
    private final List<String> deaths = new ArrayList<>();

    /** Writes the configurations, such as {@code n1.yaml}, to a new directory that has the group's name. */
    MixedJdkGroup(Path directory, Path jar, int size) throws IOException {
        name = directory.getFileName().toString();
        workspace = new Workspace(directory);
        launcher = LedgerProject.install(directory.resolve("home")).resolve("dsfm");
        List<Integer> ports = FreePorts.find(2 * size);
        StringBuilder members = new StringBuilder("members:\n");
        for (int i = 0; i < size; i++) {
            String node = "n" + (i + 1);
            addresses.put(node, new HostPort("127.0.0.1", ports.get(2 * i)));
            members.append("  - {node: %s, client-address: '%s', raft-address: '127.0.0.1:%d'}%n"
                    .formatted(node, addresses.get(node), ports.get(2 * i + 1)));
        }
        for (String node : addresses.keySet()) {
            workspace.write(node + ".yaml", """
                    group: %s
                    node: %s
                    data-directory: %s
                    application: ledger
                    variants: [{variant: heap, jar: '%s'}]
                    """.formatted(name, node, node, jar) + members);
        }
    }

    /** Starts the nodes that are down, and does not wait for them. */
    void start() throws IOException {
        for (String node : addresses.keySet()) {
            if (!running.containsKey(node)) {
                start(node);
            }
        }
    }

    private void start(String node) throws IOException {
        Program program = dsfm(node, "node", "--no-warm-up");
        running.put(node, program);
        started.add(program);
    }

    /** Starts a command with a node's configuration and JDK. */
    Program dsfm(String node, String... arguments) throws IOException {
        Map<String, String> environment = Map.of(
                "JAVA_HOME", node.equals("n2") ? System.getProperty("java.home") : otherJdk.toString(),
                "DSFM_CACHE", "off",
                "DSFM_JAVA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1");
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--config", node + ".yaml"));
        return workspace.start(environment, command.toArray(String[]::new));
    }

    /** Sends SIGKILL. The node stays down until {@link #start()}. */
    void kill(String node) {
        Program program = running.remove(node);
        program.process().destroyForcibly();
        program.close();
    }

    /** Sends SIGKILL to all nodes before it waits for any. */
    void killAll() {
        running.values().forEach(program -> program.process().destroyForcibly());
        List.copyOf(running.keySet()).forEach(this::kill);
    }

    /** Makes the stopped nodes replay their logs. Timing decides whether a node has taken a local snapshot. */
    void deleteLocalSnapshots() throws IOException {
        for (String node : addresses.keySet()) {
            FileTree.delete(
                    RaftDirectory.of(workspace.directory().resolve(node), name).localSnapshots());
        }
    }

    GroupClient connect() {
        return GroupClient.connect(new ClientOptions(List.copyOf(addresses.values()), name, 1, 16, PATIENCE));
    }

    <T> T await(CompletableFuture<T> call) throws Exception {
        await("an answer", call::isDone);
        return call.get();
    }

    /** Waits until the statuses of all nodes that are meant to run meet the condition, and returns them. */
    List<Status> awaitStatuses(String what, Predicate<List<Status>> condition) throws Exception {
        List<Status> statuses = new ArrayList<>();
        await(what, () -> {
            statuses.clear();
            running.keySet().stream().flatMap(this::status).forEach(statuses::add);
            return statuses.size() == running.size() && condition.test(statuses);
        });
        return statuses;
    }

    List<Status> awaitReady() throws Exception {
        return awaitStatuses("ready nodes", all -> all.stream().allMatch(Status::getReady));
    }

    Status awaitLeader() throws Exception {
        return awaitStatuses("a leader", all -> all.stream().anyMatch(Status::getLeaderReady)).stream()
                .filter(Status::getLeaderReady)
                .findFirst()
                .orElseThrow();
    }

    void awaitDeath() throws Exception {
        await("the end of a node", () -> !deaths.isEmpty());
    }

    /** Returns the nodes that have ended by themselves since the last call, once for each time. */
    List<String> takeDeaths() throws IOException {
        supervise();
        List<String> taken = List.copyOf(deaths);
        deaths.clear();
        return taken;
    }

    /** Returns the output of every node process so far. */
    String logs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (Program program : started) {
            logs.append(program.output());
        }
        return logs.toString();
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        for (supervise(); !condition.call(); supervise()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError("gave up waiting for " + what + ": deaths=" + deaths + "\n" + logs());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private void supervise() throws IOException {
        for (String node : List.copyOf(running.keySet())) {
            if (!running.get(node).process().isAlive()) {
                deaths.add(node);
                start(node);
            }
        }
    }

    /** A full status would wait for an instance that is stuck in a call. */
    private Stream<Status> status(String node) {
        try (NodeClient client = NodeClient.connect(addresses.get(node), name, STATUS_TIMEOUT)) {
            return Stream.of(client.glance().join());
        } catch (GroupClientException | CompletionException e) {
            return Stream.empty();
        }
    }

    @Override
    public void close() {
        killAll();
    }
}
