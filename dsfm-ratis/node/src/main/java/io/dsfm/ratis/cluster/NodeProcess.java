package io.dsfm.ratis.cluster;

import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfigWriter;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.process.SupervisedProcess;
import io.dsfm.ratis.tls.ClientTls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One node of a {@link LocalCluster}, running in a child process. The same object represents the node across restarts.
 *
 * <p>Threading: any thread. Methods that start, stop or signal the process are mutually exclusive.
 *
 * <p>Failure: {@link ClusterException} if an operation fails or times out; {@link IllegalStateException} if it is not
 * valid in the current state, such as starting a running node.
 */
public final class NodeProcess {

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    /** Delays the report of an unexpected exit, in case this JVM is shutting down too. */
    private static final long DEATH_DELAY_MILLIS = 300;

    private static final long POLL_MILLIS = 25;

    private volatile NodeConfig config;
    private volatile boolean isJoining;
    private final @Nullable ClientTls tls;
    private final Path configFile;
    private final Path logFile;
    private final ClusterOptions options;
    private final Consumer<NodeDeath> onDeath;

    private volatile @Nullable SupervisedProcess process;
    /** Guards {@link #client}. Separate from this object's monitor, so that a slow status cannot delay a signal. */
    private final Object clientLock = new Object();

    private @Nullable NodeClient client;

    /** {@code isJoining} is true for a new member of a running group. */
    NodeProcess(
            NodeConfig config, boolean isJoining, Path directory, ClusterOptions options, Consumer<NodeDeath> onDeath) {
        this.config = config;
        this.isJoining = isJoining;
        try {
            this.tls = ClientTls.of(config, "configuration");
        } catch (ConfigException e) {
            throw new ClusterException(
                    "cannot load the client TLS settings for node: node=" + config.node() + ", " + e.getMessage(), e);
        }
        this.configFile = directory.resolve("node.yaml");
        this.logFile = directory.resolve("node.log");
        this.options = options;
        this.onDeath = onDeath;
    }

    /** The node id. */
    public String id() {
        return config.node();
    }

    /** The node's configuration. */
    public NodeConfig config() {
        return config;
    }

    /** The address that clients connect to. */
    public HostPort clientAddress() {
        return config.self().clientAddress();
    }

    /** The URL of the node's live page, which shows the whole group, or empty if HTTP is disabled. */
    public Optional<URI> page() {
        HostPort address = config.self().httpAddress();
        String scheme = config.tls() == null ? "http://" : "https://";
        return Optional.ofNullable(address).map(there -> URI.create(scheme + there + "/"));
    }

    /** The TLS settings for clients of this node, or null without TLS. */
    public @Nullable ClientTls tls() {
        return tls;
    }

    /** The file that collects the node's output across restarts. */
    public Path logFile() {
        return logFile;
    }

    /** The last lines of the log. */
    public String logTail() {
        return LogTail.of(logFile);
    }

    /** The pid of the current or most recent process. */
    public long pid() {
        return started().pid();
    }

    /** Whether the process exists, even if it is suspended. */
    public boolean isAlive() {
        SupervisedProcess present = process;
        return present != null && present.isAlive();
    }

    /** Whether the process is currently suspended by {@link #suspend}. */
    public boolean isSuspended() {
        SupervisedProcess present = process;
        return present != null && present.isSuspended();
    }

    Path configFile() {
        return configFile;
    }

    /** Writes the current members to the configuration, which the node needs to rejoin after losing its disk. */
    void onMembers(List<Member> members) {
        configure(config.withMembers(members));
    }

    private void configure(NodeConfig next) {
        Path aside = configFile.resolveSibling("node.yaml.new");
        try {
            NodeConfigWriter.write(next, aside);
            Files.move(aside, configFile, StandardCopyOption.ATOMIC_MOVE); // the node may be reading the file
        } catch (IOException e) {
            throw new ClusterException("cannot write node configuration: file=" + configFile, e);
        }
        config = next;
    }

    /** Starts a process without waiting for it to serve clients. */
    synchronized void start(WarmUpMode warmUp) {
        if (isAlive()) {
            throw new IllegalStateException("node is already running: node=" + id() + ", pid=" + pid());
        }
        try {
            SupervisedProcess fresh = SupervisedProcess.start(
                    NodeCommandLine.of(configFile, isJoining, warmUp, options.heapMegabytes(), options.flags()),
                    logFile);
            process = fresh;
            fresh.onExit()
                    .thenAcceptAsync(
                            this::onExit, CompletableFuture.delayedExecutor(DEATH_DELAY_MILLIS, TimeUnit.MILLISECONDS));
        } catch (IOException e) {
            throw new ClusterException("cannot start node process: node=" + id(), e);
        }
    }

    /** Waits for the process to exit, then deletes the node's data to simulate a lost disk. */
    public void deleteData() {
        awaitExit();
        LocalCluster.delete(config.dataDirectory());
        isJoining = false; // it restarts as an existing member
    }

    /** Waits for the process to exit, restarts the node on its data, and returns once it serves clients. */
    public void restart() {
        restart(WarmUpMode.BACKGROUND);
    }

    /** Like {@link #restart()}, with a choice of whether the node creates a CDS cache. */
    public void restart(WarmUpMode warmUp) {
        awaitExit();
        start(warmUp);
        awaitServing(System.nanoTime() + options.startTimeout().toNanos());
    }

    /**
     * Stops the node and restarts it with a changed configuration, which must keep the same addresses. Returns once the
     * node serves clients.
     *
     * @param timeout how long to wait for the node to stop
     */
    public void restart(Duration timeout, UnaryOperator<NodeConfig> change) {
        terminate(timeout);
        configure(change.apply(config));
        restart();
    }

    /** Sends SIGKILL without waiting for the process to exit. */
    public synchronized void kill() {
        started().kill();
    }

    /** Marks the coming exit as expected, for a node that is about to shut itself down. */
    void expectEnd() {
        ifStarted(present -> present.expectExit(true));
    }

    /** Waits for a killed process to exit. */
    public void awaitExit() {
        awaitExit(SupervisedProcess.SIGNAL_TIMEOUT);
    }

    /** Sends SIGTERM and waits for the process to exit. */
    public void terminate(Duration timeout) {
        requestEnd();
        awaitExit(timeout);
    }

    /** Sends SIGSTOP. The node's connections stay open. */
    public synchronized void suspend() {
        signal(started()::suspend);
    }

    /** Sends SIGCONT. */
    public synchronized void resume() {
        signal(started()::resume);
    }

    /** The node's status, or empty if the node does not answer within a second. */
    public Optional<Status> status() {
        return ask(NodeClient::status);
    }

    /** Internal: like {@link #status}, but without digests and metrics, so that polling does not delay results. */
    public Optional<Status> glance() {
        return ask(NodeClient::glance);
    }

    private Optional<Status> ask(Function<NodeClient, CompletableFuture<Status>> request) {
        synchronized (clientLock) {
            try {
                if (!isAlive()) {
                    disconnect();
                    return Optional.empty();
                }
                if (client == null) {
                    client = NodeClient.connect(clientAddress(), config.group(), tls, STATUS_TIMEOUT);
                }
                return Optional.of(request.apply(client).join());
            } catch (GroupClientException | CompletionException e) {
                disconnect();
                return Optional.empty();
            }
        }
    }

    /** Waits until the node serves clients. Keeps waiting if it is killed deliberately, since it may be restarted. */
    void awaitServing(long deadlineNanos) {
        while (status().map(Status::getRestoring).orElse(true)) {
            SupervisedProcess present = started();
            if (!present.isAlive() && !present.isExitExpected()) {
                throw new ClusterException("node exited during startup: node=" + id() + ", exitStatus="
                        + present.exitStatus() + "\n" + logTail());
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new ClusterException("node did not start in time, possibly because the CPUs are"
                        + " busy: node=" + id() + ", timeout="
                        + options.startTimeout().toSeconds() + " s\n" + logTail());
            }
            LocalCluster.pause(POLL_MILLIS, "while waiting for a node");
        }
    }

    /** Sends SIGTERM, or SIGKILL to a suspended process, without waiting. */
    synchronized void requestEnd() {
        ifStarted(SupervisedProcess::terminate);
    }

    /** Kills the process without waiting. Safe to call from any thread at any time. */
    void destroy() {
        ifStarted(SupervisedProcess::kill);
    }

    /** Waits for the process to exit, and returns whether it did in time. */
    boolean awaitEnd(Duration timeout) {
        SupervisedProcess present = process;
        try {
            return present == null || present.awaitExit(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void awaitExit(Duration timeout) {
        if (!awaitEnd(timeout)) {
            throw new ClusterException("node did not exit in time: node=" + id() + ", pid=" + pid() + ", timeout="
                    + timeout + "\n" + logTail());
        }
    }

    /** Closes the connection to the node. */
    void disconnect() {
        synchronized (clientLock) {
            if (client != null) {
                client.close();
                client = null;
            }
        }
    }

    private void ifStarted(Consumer<SupervisedProcess> action) {
        SupervisedProcess present = process;
        if (present != null) {
            action.accept(present);
        }
    }

    private SupervisedProcess started() {
        SupervisedProcess present = process;
        if (present == null) {
            throw new IllegalStateException("the node was never started: node=" + id());
        }
        return present;
    }

    private interface Signal {
        void send() throws IOException, InterruptedException;
    }

    private void signal(Signal signal) {
        try {
            signal.send();
        } catch (IOException e) {
            throw new ClusterException("cannot signal node: node=" + id() + ", " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("interrupted while signalling node: node=" + id(), e);
        }
    }

    private void onExit(SupervisedProcess exited) {
        if (!exited.isExitExpected() && exited.equals(process)) {
            onDeath.accept(new NodeDeath(id(), exited.exitStatus(), logTail()));
        }
    }
}
