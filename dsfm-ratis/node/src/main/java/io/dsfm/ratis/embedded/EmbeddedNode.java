package io.dsfm.ratis.embedded;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.NodeFailedException;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.Surroundings;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.support.metrics.Exposition;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.NodeThreads;
import io.dsfm.ratis.tls.ClientTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A node inside your own program. It needs no configuration file and no JVM flags, and several can share a process.
 *
 * <pre>{@code
 * try (EmbeddedNode node = EmbeddedNode.builder()
 *                 .group("ledger")
 *                 .dataDirectory(Path.of("data"))
 *                 .member("n1", "127.0.0.1:7101", "127.0.0.1:8101")
 *                 .set("application", "ledger")
 *                 .set("variants[0].variant", "heap")
 *                 .set("variants[0].jar", "ledger.jar")
 *                 .start();
 *         GroupClient client = node.connect()) {
 *     ...
 * }
 * }</pre>
 *
 * <p>A running node keeps the JVM alive. It installs no shutdown hook, so close it when your program stops.
 *
 * <p>Threading: thread-safe. The node runs on threads of its own, whose names contain {@code @GROUP/NODE}.
 *
 * <p>Failure: a node that fails, or is removed from its group, closes itself so that the group fails over, and then
 * completes {@link #termination}. It never exits the JVM.
 */
public final class EmbeddedNode implements AutoCloseable {

    private static final long POLL_MILLIS = 10;

    private final DsfmNode node;
    private final NodeThreads threads;
    private final @Nullable ClientTls clientTls;
    private final CompletableFuture<Void> termination = new CompletableFuture<>();
    private final @Nullable LeadershipWatch leadership;

    /** What to run when the node stops. Its lock also guards {@link #isStopping}. */
    private final List<Runnable> cleanups = new ArrayList<>();

    private boolean isStopping;

    private EmbeddedNode(
            DsfmNode node, NodeThreads threads, @Nullable ClientTls clientTls, @Nullable LeadershipListener listener) {
        this.node = node;
        this.threads = threads;
        this.clientTls = clientTls;
        this.leadership = listener == null ? null : new LeadershipWatch(this, node, listener);
    }

    /** Returns a builder with every setting at its default. */
    public static NodeBuilder builder() {
        return new NodeBuilder();
    }

    static EmbeddedNode start(
            NodeConfig config, boolean isJoining, StateMachineCatalog catalog, @Nullable LeadershipListener listener)
            throws ConfigException, DamagedDataException, NodeStartException {
        ClientTls clientTls = ClientTls.of(config, "configuration");
        NodeThreads threads = new NodeThreads(config.group() + "/" + config.node(), RatisReplica::owns);
        EmbeddedNode embedded =
                new EmbeddedNode(launch(config, isJoining, catalog, threads), threads, clientTls, listener);
        threads.reportTo(embedded.node::fail);
        // Not in the node's group, because the program's callbacks run on this thread.
        Thread watch =
                Daemons.shared("watch@" + config.group() + "/" + config.node()).newThread(embedded::closeOnceEnded);
        watch.setDaemon(false);
        watch.start();
        embedded.awaitRestored();
        if (embedded.leadership != null) {
            embedded.leadership.start();
        }
        return embedded;
    }

    private void awaitRestored() throws NodeStartException {
        try {
            if (!node.awaitRestored()) {
                termination.join();
            }
        } catch (CompletionException e) {
            throw notStarted(e.getCause());
        }
    }

    private static NodeStartException notStarted(Throwable cause) {
        return new NodeStartException(NodeStartException.Kind.FAILED, "the node could not start: " + cause, cause);
    }

    private static DsfmNode launch(
            NodeConfig config, boolean isJoining, StateMachineCatalog catalog, NodeThreads threads)
            throws ConfigException, DamagedDataException, NodeStartException {
        CompletableFuture<DsfmNode> launched = new CompletableFuture<>();
        threads.run("start", () -> {
            Surroundings surroundings = null;
            try {
                surroundings = Surroundings.ofSockets(config);
                launched.complete(DsfmNode.launch(config, isJoining, catalog, surroundings));
            } catch (ConfigException | DamagedDataException | NodeStartException | RuntimeException | Error e) {
                launched.completeExceptionally(e);
                if (surroundings != null) {
                    surroundings.network().close(); // it owns the event loops
                }
            }
        });
        try {
            return launched.join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof ConfigException invalid) {
                throw invalid;
            } else if (cause instanceof DamagedDataException damaged) {
                throw damaged;
            } else if (cause instanceof NodeStartException failed) {
                throw failed;
            }
            throw notStarted(cause);
        }
    }

    private void closeOnceEnded() {
        Throwable failure = node.termination().handle((ended, thrown) -> thrown).join();
        if (leadership != null) {
            leadership.end(); // without waiting for the listener, which would delay the failover
        }
        stop();
        if (failure == null) {
            termination.complete(null);
        } else {
            termination.completeExceptionally(failure instanceof CompletionException ? failure.getCause() : failure);
        }
        if (leadership != null) {
            leadership.awaitLastCall(); // only this thread keeps the JVM alive for it
        }
    }

    /** The validated configuration. */
    public NodeConfig config() {
        return node.config();
    }

    /**
     * Starts a client of this node's group, which the caller must close. It follows the leader, and outlives this node if
     * the group has others.
     */
    public GroupClient connect() {
        return GroupClient.connect(clientOptions().build());
    }

    /** Returns options with the group's name and addresses. With TLS, they use this node's CAs and certificate. */
    public ClientOptions.Builder clientOptions() {
        return ClientOptions.builder(addresses()).group(config().group()).tls(clientTls);
    }

    /** Like {@link #clientOptions}, for a subscription to the group's results. */
    public StreamOptions.Builder streamOptions() {
        return StreamOptions.builder(addresses()).group(config().group()).tls(clientTls);
    }

    private List<HostPort> addresses() {
        return config().members().stream().map(NodeConfig.Member::clientAddress).toList();
    }

    /** Whether this node passes its readiness check, as {@code /readyz} reports it. */
    public boolean isReady() {
        return node.isReady();
    }

    /** Describes the node's role if it is ready, and otherwise why it is not. The text is for people. */
    public String status() {
        return node.readiness();
    }

    /** Whether this node is the leader and serves clients. To learn of changes, set a {@link LeadershipListener}. */
    public boolean isLeader() {
        return node.isLeaderReady();
    }

    /**
     * Waits until this node is ready, which takes a quorum of its group.
     *
     * @throws TimeoutException if it is not ready in time; the message says why, and the node keeps running
     * @throws NodeFailedException if the node failed
     * @throws IllegalStateException if the node was closed or removed
     */
    public void awaitReady(Duration timeout) throws InterruptedException, TimeoutException, NodeFailedException {
        long startNanos = System.nanoTime();
        while (!isReady()) {
            if (termination.isDone()) {
                node.awaitTermination();
                throw new IllegalStateException("the node has stopped: " + this);
            }
            if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) >= 0) {
                throw new TimeoutException("the node is not ready: " + this + ", reason=" + status());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /**
     * Returns a future that completes once the node has stopped and released its ports and data directory: normally if it
     * was closed or removed, and with a {@link NodeFailedException} if it failed.
     */
    public CompletableFuture<Void> termination() {
        return termination.copy();
    }

    /** Takes a snapshot, as {@code dsfm snapshot --portable} does. Completes with its index. */
    public CompletableFuture<Long> snapshot() {
        return node.snapshot();
    }

    CompletableFuture<Exposition> readMetrics() {
        return node.readMetrics();
    }

    /** Runs a task before the node stops, or at once if that has begun. */
    void beforeStop(Runnable cleanup) {
        synchronized (cleanups) {
            if (isStopping) {
                cleanup.run();
            } else {
                cleanups.add(cleanup);
            }
        }
    }

    /** Shuts down gracefully, and returns when that is complete, even if the calling thread is interrupted. */
    @Override
    public void close() {
        if (leadership != null) {
            leadership.end();
            leadership.awaitLastCall();
        }
        stop();
    }

    private void stop() {
        synchronized (cleanups) {
            isStopping = true;
            cleanups.forEach(Runnable::run);
            cleanups.clear();
        }
        threads.reportTo(null);
        threads.run("stop", node::close);
    }

    @Override
    public String toString() {
        return "node=" + config().node() + ", group=" + config().group();
    }
}
