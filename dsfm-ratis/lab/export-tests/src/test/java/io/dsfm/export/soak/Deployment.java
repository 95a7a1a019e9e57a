package io.dsfm.export.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.export.jdbc.Postgres;
import io.dsfm.ratis.support.process.SupervisedProcess;
import java.io.IOException;
import java.net.BindException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Three nodes, an archiver and a mirror, all started by the launcher in {@code home} of the run's directory. Every retention limit
 * is so low that it is reached within 8 minutes.
 */
final class Deployment implements AutoCloseable {

    static final Duration DEADLINE = Duration.ofMinutes(5);
    static final int HEAP_MIB = 256;
    static final List<String> NODES = List.of("n1", "n2", "n3");

    /** Below the tests' range and the ephemeral one, so that nothing takes the ports of a node that is down. */
    private static final int PORTS_FROM = 15_000;

    /** The whole heap is resident from the start, so the rest of the resident set is native memory. */
    private static final String SERVER_OPTIONS =
            "-Xms%1$dm -Xmx%1$dm -XX:+AlwaysPreTouch -XX:NativeMemoryTracking=summary".formatted(HEAP_MIB);

    /**
     * The election timeout outlasts the full collection of a sample, even on a busy machine. The stall limit keeps a slow instance
     * from being rebuilt, which would hide its leaks, and make its refilling caches look like one.
     */
    private static final String CONFIGURATION = """
            group: soak
            application: %s
            data-directory: ${node}/data
            deploy: on
            variants: [%s]
            api: 127.0.0.1:%d
            timeouts: {election-min: 3s, election-max: 6s}
            arbiter: {stall: 5m}
            sessions: {sessions: 50, timeout: 3m}
            idempotency: {retention: 1m}
            snapshots: {every-bytes: 2MiB, segment-bytes: 512KiB}
            stream: {disk-bytes: 4MiB}
            members:
            %s""";

    private record Ports(int raft, int client, int http, int api) {}

    private final Map<String, Ports> ports = new LinkedHashMap<>();
    private final Map<String, Server> servers = new LinkedHashMap<>();
    private final Path directory;
    // Concurrent runs are unlikely to search the same range.
    private int nextPort = PORTS_FROM + (int) (ProcessHandle.current().pid() % 199) * 20;

    Deployment(Path directory) throws IOException {
        this.directory = directory;
        Files.createDirectories(directory.resolve("logs"));
        for (String node : NODES) {
            ports.put(node, new Ports(freePort(), freePort(), freePort(), freePort()));
        }
    }

    void start(Path jar, Postgres postgres) throws IOException, InterruptedException {
        for (String node : NODES) {
            Path configuration = Files.writeString(directory.resolve(node + ".yaml"), configuration(node, jar));
            start(node, ports.get(node).http(), "node", "--config=" + configuration, "--node=" + node, "--no-warm-up");
        }
        awaitReady();
        int port = freePort();
        start("archiver", port, "archive", archive().toString(), "--retain=3m", "--http=127.0.0.1:" + port);
        port = freePort();
        start(
                "mirror",
                port,
                "export",
                "--tables=" + DelayedLedger.DEBITS + "," + DelayedLedger.CREDITS,
                "--jdbc=" + postgres.url(),
                "--user=" + Postgres.USER,
                "--password-file=" + postgres.passwordFile(),
                "--http=127.0.0.1:" + port);
        awaitReady();
    }

    List<Server> servers() {
        return List.copyOf(servers.values());
    }

    Server server(String name) {
        return servers.get(name);
    }

    /** Returns the directory with all files of a server, including its temporary ones. */
    Path directoryOf(String server) {
        return directory.resolve(server);
    }

    Path archive() {
        return directoryOf("archiver").resolve("archive");
    }

    List<String> clientAddresses() {
        return ports.values().stream().map(node -> "127.0.0.1:" + node.client()).toList();
    }

    /** Runs a command to its end, and returns its output. */
    String dsfm(String... arguments) throws IOException, InterruptedException {
        return dsfm(DEADLINE.multipliedBy(2), arguments);
    }

    /** Kills the command if it takes longer than the limit. */
    String dsfm(Duration limit, String... arguments) throws IOException, InterruptedException {
        Path log = directory.resolve("logs/commands.log");
        Files.writeString(
                log,
                "$ dsfm " + String.join(" ", arguments) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        int start = Files.readString(log).length();
        SupervisedProcess process = Server.start(command("commands", "-Xmx512m", arguments), log);
        if (!process.awaitExit(limit)) {
            process.killAndWait();
        }
        String output = Files.readString(log).substring(start).strip();
        if (process.exitStatus() != 0) {
            throw new IOException("dsfm " + arguments[0] + " exited with " + process.exitStatus() + ": " + output);
        }
        return output;
    }

    /** Makes a call that the service rejects, so that the node's API port has to load each version's schema. */
    void callApiPort(String node) throws IOException {
        HttpURLConnection connection = Server.open(ports.get(node).api(), "/fees.Ledger/Transfer");
        try {
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            connection.getOutputStream().write("{}".getBytes(UTF_8));
            if (connection.getResponseCode() != HttpURLConnection.HTTP_BAD_REQUEST) {
                throw new IOException("unexpected response: node=" + node + ", status=" + connection.getResponseCode());
            }
        } finally {
            connection.disconnect();
        }
    }

    @Override
    public void close() {
        servers.values().forEach(Server::kill);
    }

    private void awaitReady() throws IOException, InterruptedException {
        for (Server server : servers.values()) {
            server.awaitReady();
        }
    }

    private String configuration(String node, Path jar) {
        String heap = "{variant: heap, jar: '%s'}".formatted(jar);
        String disk = "{variant: disk, jar: '%s', settings: {directory: '%s', cache: 8MiB}}"
                .formatted(jar, directoryOf(node).resolve("tables"));
        // A node with only one instance takes its snapshots differently.
        String variants = node.equals("n2") ? disk : heap + ", " + disk;
        StringBuilder members = new StringBuilder();
        ports.forEach((name, port) -> members.append(
                "  - {node: %s, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d', http-address: '127.0.0.1:%d'}\n"
                        .formatted(name, port.raft(), port.client(), port.http())));
        return CONFIGURATION.formatted(
                DelayedLedger.APPLICATION, variants, ports.get(node).api(), members);
    }

    private void start(String name, int httpPort, String... arguments) throws IOException {
        Path log = directory.resolve("logs/" + name + ".log");
        servers.put(name, new Server(name, command(name, SERVER_OPTIONS, arguments), log, httpPort));
    }

    private ProcessBuilder command(String name, String javaOptions, String... arguments) throws IOException {
        Path temporary = Files.createDirectories(directoryOf(name).resolve("tmp"));
        List<String> command =
                new ArrayList<>(List.of(directory.resolve("home/dsfm").toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directoryOf(name).toFile());
        Map<String, String> environment = builder.environment();
        String userOptions = environment.getOrDefault("DSFM_JAVA_OPTS", "");
        environment.keySet().removeIf(variable -> variable.startsWith("DSFM_"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("DSFM_CACHE", "off");
        // The launcher sets this only for nodes. More arenas take longer to reach their final size.
        environment.put("MALLOC_ARENA_MAX", "2");
        environment.put("DSFM_NODES", String.join(",", clientAddresses()));
        environment.put("DSFM_JAVA_OPTS", userOptions + " " + javaOptions + " -Djava.io.tmpdir=" + temporary);
        return builder;
    }

    private int freePort() throws IOException {
        while (true) {
            try (ServerSocket socket = new ServerSocket(nextPort++, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException inUse) {
                // Try the next one.
            }
        }
    }
}
