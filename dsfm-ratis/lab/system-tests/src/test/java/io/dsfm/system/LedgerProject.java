package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Status;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The project of {@code dsfm new --sample ledger} on free ports, with three nodes that an installed launcher runs. The
 * nodes are numbered 1 to 3.
 */
final class LedgerProject implements AutoCloseable {

    static final String PACKAGE = "com.example.ledger";
    static final List<Integer> NODES = List.of(1, 2, 3);
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int CLIENT_PORTS = 8100;
    private static final int API_PORTS = 6100;
    private static final Pattern ADDRESS = Pattern.compile("(127\\.0\\.0\\.1:|localhost:)(\\d10[1-3])\\b");
    private static final String JAVA_OPTIONS =
            "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:MetaspaceSize=128m";

    private final String name;
    private final Workspace workspace;
    private final Map<String, String> defaults;
    private final Map<Integer, Integer> ports = new HashMap<>();
    private final Map<Integer, Program> processes = new ConcurrentHashMap<>();

    /** Creates and builds the project. Maven would take much longer, and the tutorial's test covers it. */
    LedgerProject(Path directory) throws IOException, InterruptedException {
        this(directory, Installation.home(), new LedgerJars(directory.resolve("build"), PACKAGE));
    }

    /** Creates the project with the DSFM in {@code home}, which then also runs the nodes by default. */
    LedgerProject(Path directory, Path home, LedgerJars jars) throws IOException, InterruptedException {
        this(directory, home, "ledger", jars.first());
    }

    /** Uses the sample's configuration for the service in {@code jar}, whose application is {@code name}. */
    LedgerProject(Path directory, Path home, String name, Path jar) throws IOException, InterruptedException {
        this(directory, home, name);
        Path target = Files.createDirectories(workspace.directory().resolve("target"));
        Files.copy(jar, target.resolve(name + ".jar"));
    }

    /** Creates the project, and leaves the build to the caller. */
    LedgerProject(Path directory, Path home, String name) throws IOException, InterruptedException {
        this.name = name;
        defaults = Map.of("DSFM_CACHE", Installation.cacheOf(home), "DSFM_JAVA_OPTS", JAVA_OPTIONS);
        new Workspace(directory)
                .start(defaults, home.resolve("dsfm").toString(), "new", "--sample", "ledger", name)
                .finish();
        workspace = new Workspace(directory.resolve(name));
        for (int node : NODES) {
            Path config = workspace.directory().resolve("n" + node + ".yaml");
            Files.writeString(config, withFreePorts(Files.readString(config)));
        }
    }

    /** Installs this build of DSFM in {@code home}, and returns that directory. Unlike {@link Installation}, it has no CDS archive. */
    static Path install(Path home) throws IOException {
        Files.createSymbolicLink(Files.createDirectories(home).resolve("lib"), Workspace.LIB);
        Files.copy(Path.of("../../../dsfm"), home.resolve("dsfm"), StandardCopyOption.COPY_ATTRIBUTES);
        return home;
    }

    Workspace workspace() {
        return workspace;
    }

    /** Starts a shell command in the project's folder. */
    Program shell(String command) throws IOException {
        return workspace.start(defaults, "bash", "-c", command);
    }

    /** Replaces the sample's ports in a text with the ports that the nodes use here. */
    String withFreePorts(String text) {
        return ADDRESS.matcher(text).replaceAll(match -> match.group(1) + port(Integer.parseInt(match.group(2))));
    }

    private synchronized int port(int sample) {
        return ports.computeIfAbsent(sample, unused -> FreePorts.find(1).get(0));
    }

    int apiPort(int node) {
        return port(API_PORTS + node);
    }

    List<Integer> apiPorts() {
        return NODES.stream().map(this::apiPort).toList();
    }

    String clientAddress(int node) {
        return "127.0.0.1:" + port(CLIENT_PORTS + node);
    }

    /** Starts a node without waiting for it. */
    void start(int node) throws IOException {
        start(node, defaults);
    }

    /** Starts a node with the DSFM in {@code home}, without waiting for it. */
    void start(int node, Path home) throws IOException {
        Map<String, String> environment = new HashMap<>(defaults);
        environment.put("DSFM_HOME", home.toString());
        environment.put("DSFM_CACHE", Installation.cacheOf(home));
        start(node, environment);
    }

    private void start(int node, Map<String, String> environment) throws IOException {
        processes.put(
                node, workspace.start(environment, "./dsfm", "node", "--config", "n" + node + ".yaml", "--no-warm-up"));
    }

    /** Shuts a node down gracefully, and prints its log to the test's output. */
    void stop(int node) throws IOException, InterruptedException {
        Process process = processes.get(node).process();
        process.destroy();
        assertThat(process.waitFor()).as("exit code of n%d", node).isIn(0, 128 + 15);
        kill(node);
    }

    /** Sends SIGKILL, waits for the exit, and prints the node's log to the test's output. */
    void kill(int node) throws IOException {
        Program process = processes.remove(node);
        process.close();
        System.out.println(process.output());
    }

    /** Returns what a running node has logged since its start. */
    String output(int node) throws IOException {
        return processes.get(node).output();
    }

    /** Waits until the health service of every running node reports that it is serving. */
    void awaitServing() throws Exception {
        for (int node : processes.keySet()) {
            await("n" + node + " is serving", () -> isServing(node));
        }
    }

    private boolean isServing(int node) throws IOException {
        URI check = URI.create("http://127.0.0.1:" + apiPort(node) + "/grpc.health.v1.Health/Check");
        HttpURLConnection call = (HttpURLConnection) check.toURL().openConnection();
        try {
            call.setDoOutput(true);
            call.setReadTimeout((int) TIMEOUT.toMillis());
            call.setRequestProperty("Content-Type", "application/json");
            call.getOutputStream().write("{}".getBytes(StandardCharsets.UTF_8));
            return new String(call.getInputStream().readAllBytes(), StandardCharsets.UTF_8).contains("\"SERVING\"");
        } catch (IOException e) {
            return false; // the port is not open yet
        } finally {
            call.disconnect();
        }
    }

    int awaitLeader() throws Exception {
        int[] candidate = {0};
        await("a node leads", () -> {
            candidate[0] = candidate[0] % NODES.size() + 1;
            return leads(candidate[0]);
        });
        return candidate[0];
    }

    void transferLeadership(int node) throws Exception {
        await("n" + node + " leads", () -> {
            int leader = awaitLeader();
            return leader == node
                    || ask(leader, client -> client.transfer("n" + node).thenApply(done -> true));
        });
    }

    void snapshot(int node) throws Exception {
        await(
                "n" + node + " has a snapshot",
                () -> ask(node, client -> client.snapshot().thenApply(taken -> true)));
    }

    private boolean leads(int node) {
        return ask(node, client -> client.status().thenApply(Status::getLeaderReady));
    }

    /** Returns a node's answer, or false if the request fails. */
    private boolean ask(int node, Function<NodeClient, CompletableFuture<Boolean>> request) {
        try (NodeClient client = NodeClient.connect(HostPort.parse(clientAddress(node)), name, TIMEOUT)) {
            return request.apply(client).join();
        } catch (GroupClientException | CompletionException e) {
            System.out.println("n" + node + ": " + e);
            return false;
        }
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        long startNanos = System.nanoTime();
        while (!condition.call()) {
            boolean isInTime = System.nanoTime() - startNanos < TIMEOUT.toNanos();
            assertThat(isInTime
                            && processes.values().stream()
                                    .allMatch(node -> node.process().isAlive()))
                    .as("gave up waiting until %s", what)
                    .isTrue();
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    @Override
    public void close() throws IOException {
        for (int node : processes.keySet()) {
            kill(node);
        }
    }
}
