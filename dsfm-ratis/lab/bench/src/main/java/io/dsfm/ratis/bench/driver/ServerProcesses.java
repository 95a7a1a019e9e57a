package io.dsfm.ratis.bench.driver;

import static java.nio.file.StandardOpenOption.APPEND;

import io.dsfm.ratis.harness.process.LineProcess;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.support.process.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The numbered processes of servers that {@code LocalCluster} cannot start: other systems, other builds, and hosts of several shards.
 * They are killed by {@link #close}, or when this JVM shuts down.
 *
 * <p>Threading: one thread launches; any thread may read the process ids or close.
 */
public final class ServerProcesses implements AutoCloseable {

    private static final long POLL_MILLIS = 100;

    private final IntFunction<Path> logs;
    /** The latest process of each server. */
    private final Map<Integer, LineProcess> servers = new ConcurrentSkipListMap<>();

    /** Takes the log file of each server, in a directory that exists at its launch. */
    public ServerProcesses(IntFunction<Path> logs) {
        this.logs = logs;
    }

    /** Starts or restarts a server without waiting for it. It runs in the directory of its log, which gets all its output. */
    public void launch(int server, List<String> command) throws IOException {
        Path log = logs.apply(server);
        ProcessBuilder process = new ProcessBuilder(command)
                .directory(log.toAbsolutePath().getParent().toFile());
        process.environment().remove("DSFM_NODE"); // it would override the name in the server's configuration
        Consumer<String> toLog = line -> append(log, line);
        servers.put(server, LineProcess.start(name(server), process, log, false, toLog, toLog));
    }

    /** Like {@link #launch}, but keeps the standard output for {@link LineProcess#awaitLine}. */
    public void launchInteractive(int server, ProcessBuilder process) throws IOException {
        servers.put(server, LineProcess.start(name(server), process, logs.apply(server)));
    }

    private static String name(int server) {
        return "server" + server;
    }

    private static void append(Path log, String line) {
        try {
            Files.writeString(log, line + "\n", APPEND);
        } catch (IOException e) {
            // The line is lost, as a server's own write would be. The pipe must still be drained.
        }
    }

    public LineProcess get(int server) {
        return Objects.requireNonNull(servers.get(server));
    }

    /** The process ids, by server number. */
    public List<Long> pids() {
        return servers.values().stream().map(server -> server.process().pid()).toList();
    }

    /**
     * Returns whether the condition held before the timeout.
     *
     * @throws IOException if a server exits meanwhile
     */
    public boolean await(Duration timeout, BooleanSupplier condition) throws IOException, InterruptedException {
        return Polling.until(timeout, POLL_MILLIS, () -> {
            requireAlive();
            return condition.getAsBoolean();
        });
    }

    private void requireAlive() throws IOException {
        for (int server : servers.keySet()) {
            SupervisedProcess process = get(server).process();
            if (!process.isAlive()) {
                throw new IOException(
                        "a server exited: exitStatus=" + process.exitStatus() + ", log=" + logs.apply(server));
            }
        }
    }

    /** Kills all servers, and waits until they are gone. */
    @Override
    public void close() {
        servers.values().forEach(server -> server.process().kill());
        servers.values().forEach(server -> server.process().onExit().join());
    }
}
