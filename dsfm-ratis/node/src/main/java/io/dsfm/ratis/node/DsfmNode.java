package io.dsfm.ratis.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.network.gateway.Gateway;
import io.dsfm.ratis.node.group.lifecycle.NodeLifecycle;
import io.dsfm.ratis.node.group.lifecycle.NodeState;
import io.dsfm.ratis.node.preflight.CallLimitCheck;
import io.dsfm.ratis.node.preflight.ExposureCheck;
import io.dsfm.ratis.node.preflight.IsolationCheck;
import io.dsfm.ratis.node.preflight.ListenCheck;
import io.dsfm.ratis.node.preflight.PermissionCheck;
import io.dsfm.ratis.node.preflight.ProcessorCheck;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.VersionArchive;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.server.RatisSettings;
import io.dsfm.ratis.stored.directory.DataDirectory;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.memory.HeapUsage;
import io.dsfm.ratis.support.metrics.Exposition;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.support.thread.Termination;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node: its Raft replica, its instances and its ports. {@link NodeState} describes its lifecycle.
 * To run a node inside a program, prefer {@code io.dsfm.ratis.embedded.EmbeddedNode}.
 *
 * <p>Threading: any thread may call any method.
 *
 * <p>Failure: after a fatal error the node logs the cause and reports it through {@link #awaitTermination}. The caller
 * must still close the node.
 */
public final class DsfmNode implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DsfmNode.class);
    /**
     * Extra wait beyond a transfer's timeout, because Ratis rejects a new transfer until the previous one has expired.
     */
    private static final long GRACE_MILLIS = 100;

    /** Leaves the components time to abandon their own threads. Any call to a hung disk would wait for ever. */
    private static final Duration CLOSE_MARGIN = Duration.ofSeconds(30);

    private final NodeConfig config;
    private final DataDirectory directory;
    private final NodeParts parts;
    private final Gateway gateway;
    private final NodeLifecycle lifecycle;
    private final Fatal fatal;
    private final Object closing = new Object();

    private DsfmNode(
            NodeConfig config,
            DataDirectory directory,
            NodeParts parts,
            Gateway gateway,
            NodeLifecycle lifecycle,
            Fatal fatal) {
        this.config = config;
        this.directory = directory;
        this.parts = parts;
        this.gateway = gateway;
        this.lifecycle = lifecycle;
        this.fatal = fatal;
    }

    /**
     * Starts a node. Returns once the node takes part in its group, listens for clients and has restored its snapshot,
     * possibly before it has replayed its log. The node counts for the quorum already while it restores the snapshot.
     *
     * @param config the node's identity, group and limits
     * @param catalog the state machines that the node can run
     * @throws ConfigException if the configuration refers to something that does not exist, or to an address in use
     * @throws DamagedDataException if the data directory's identity is missing or damaged
     * @throws NodeStartException if stored data is damaged, or startup fails for another reason
     */
    public static DsfmNode start(NodeConfig config, StateMachineCatalog catalog)
            throws ConfigException, DamagedDataException, NodeStartException {
        return start(config, catalog, Surroundings.ofSockets(config));
    }

    /**
     * Like {@link #start(NodeConfig, StateMachineCatalog)}, with a custom network between the nodes.
     *
     * @param network must not be started; closed with the node
     */
    public static DsfmNode start(NodeConfig config, StateMachineCatalog catalog, PeerNetwork network)
            throws ConfigException, DamagedDataException, NodeStartException {
        return start(config, catalog, Surroundings.ofSockets(config, network));
    }

    /**
     * Like {@link #start(NodeConfig, StateMachineCatalog)}, with custom transports and clock, for example to run
     * without sockets.
     *
     * @param surroundings its network must not be started, and is closed with the node
     */
    public static DsfmNode start(NodeConfig config, StateMachineCatalog catalog, Surroundings surroundings)
            throws ConfigException, DamagedDataException, NodeStartException {
        return start(config, false, catalog, surroundings);
    }

    /**
     * Starts a new node for a running group. The node waits as a non-voter until the group adds it. If it already has
     * data, this is the same as {@link #start(NodeConfig, StateMachineCatalog)}.
     *
     * @param config must list the group's current members and this node
     */
    public static DsfmNode join(NodeConfig config, StateMachineCatalog catalog)
            throws ConfigException, DamagedDataException, NodeStartException {
        return join(config, catalog, Surroundings.ofSockets(config));
    }

    /** Like {@link #join(NodeConfig, StateMachineCatalog)}, with custom transports and clock. */
    public static DsfmNode join(NodeConfig config, StateMachineCatalog catalog, Surroundings surroundings)
            throws ConfigException, DamagedDataException, NodeStartException {
        return start(config, true, catalog, surroundings);
    }

    private static DsfmNode start(
            NodeConfig config, boolean isJoining, StateMachineCatalog catalog, Surroundings surroundings)
            throws ConfigException, DamagedDataException, NodeStartException {
        DsfmNode node = launch(config, isJoining, catalog, surroundings);
        node.awaitRestored();
        return node;
    }

    /**
     * Like {@link #start(NodeConfig, StateMachineCatalog, Surroundings)}, but returns before the snapshot is restored,
     * so that the node can be closed meanwhile. The caller must then call {@link #awaitRestored}.
     *
     * @param isJoining whether to start as with {@link #join(NodeConfig, StateMachineCatalog)}
     */
    public static DsfmNode launch(
            NodeConfig config, boolean isJoining, StateMachineCatalog catalog, Surroundings surroundings)
            throws ConfigException, DamagedDataException, NodeStartException {
        VariantCheck.Chosen chosen = VariantCheck.choose(config, "configuration", catalog.providers());
        return launchChosen(config, isJoining, chosen, surroundings);
    }

    static DsfmNode launchChosen(
            NodeConfig config, boolean isJoining, VariantCheck.Chosen chosen, Surroundings surroundings)
            throws ConfigException, DamagedDataException, NodeStartException {
        NodeConfig full = config.withInstances(config.fullInstances());
        chosen.repairIdentity(config);
        int version = chosen.version(config);
        ProcessorCheck.check(config);
        ApiPorts.check(config);
        if (surroundings.clients().usesSockets()) {
            CallLimitCheck.warn(config, chosen);
            IsolationCheck.warn(config, chosen);
            ExposureCheck.requireSafeDeploy(config);
            ListenCheck.check(config); // fail before creating anything that needs closing
        }
        DataDirectory directory = openDirectory(config, isJoining, version);
        NodeLifecycle lifecycle = new NodeLifecycle(config.node(), config.group());
        Fatal fatal = (what, cause) -> {
            // During shutdown, one component may fail just because another is already closed.
            String why = DiskFault.explain(what, cause);
            if (lifecycle.fail(new NodeFailedException(why, cause))) {
                LOG.error("node {} of group {} stops: {}", config.node(), config.group(), why, cause);
            }
        };
        Runnable removed = () -> {
            if (lifecycle.remove()) {
                LOG.warn(
                        "node {} was removed from group {} and stops; its data remains in {}: delete it before adding"
                                + " the node again",
                        config.node(),
                        config.group(),
                        config.dataDirectory());
            }
        };
        NodeParts parts = null;
        Gateway gateway = null;
        try {
            PermissionCheck.require(config);
            InstalledBuilds builds = new InstalledBuilds(config, chosen, version, directory.engines()::place);
            builds.stored().open();
            VersionArchive archive =
                    new VersionArchive(directory.path(), builds, RaftStarter.newestSnapshot(config, directory.path()));
            String conflict = archive.checkJars(); // before anything in the directory changes
            if (conflict != null) {
                throw new NodeStartException(NodeStartException.Kind.DAMAGED, conflict);
            }
            StoredState stored = StoredState.load(full, directory.path(), isJoining, surroundings.network(), archive);
            directory.engines().start();
            parts = new NodeParts(lifecycle, stored, builds, archive, surroundings, removed, fatal);
            gateway = parts.start();
            parts.startCalls(gateway);
            parts.openApi(gateway); // the node already votes and stores entries
            LOG.info(
                    "node started: node={}, group={}, application={}, variants={}, release={}, clients={}, ratisGroup={}, dsfmVersion={}",
                    config.node(),
                    config.group(),
                    config.application(),
                    config.variants(),
                    config.release().name().toLowerCase(Locale.ROOT),
                    config.self().clientAddress(),
                    RatisSettings.label(config.group()),
                    DsfmVersion.CURRENT);
            if (surroundings.clients().usesSockets()) {
                ExposureCheck.warn(config);
            }
            ProcessorCheck.warn(config);
            return new DsfmNode(config, directory, parts, gateway, lifecycle, fatal);
        } catch (ConfigException | DamagedDataException | NodeStartException | RuntimeException | Error e) {
            if (gateway != null) {
                parts.closeCalls();
                gateway.close();
            }
            if (parts != null) {
                parts.close();
            }
            directory.close();
            throw e;
        }
    }

    /** A supervisor does not restart a node whose configuration is invalid, but a full disk may get room again. */
    private static DataDirectory openDirectory(NodeConfig config, boolean isJoining, int version)
            throws ConfigException, DamagedDataException, NodeStartException {
        try {
            return isJoining ? DataDirectory.join(config, version) : DataDirectory.open(config, version);
        } catch (ConfigException e) {
            if (DiskFault.isFull(e)) {
                throw new NodeStartException(
                        NodeStartException.Kind.FAILED,
                        "the disk is full, so the node cannot start: directory=" + config.dataDirectory(),
                        e);
            }
            throw e;
        }
    }

    /**
     * Waits, uninterruptibly, until the node has restored its snapshot.
     *
     * @return false if the node was closed, was removed or failed instead; see {@link #awaitTermination}
     * @throws NodeStartException if the stored state cannot be restored, in which case the node has been closed
     */
    public boolean awaitRestored() throws NodeStartException {
        Throwable failure = CompletableFuture.anyOf(
                        parts.snapshotParts().loader().outcome(), lifecycle.termination())
                .handle((done, thrown) -> thrown)
                .join();
        if (lifecycle.state().isEnding()) {
            return false;
        }
        if (failure != null) {
            close();
            throw parts.explain(failure instanceof CompletionException ? failure.getCause() : failure);
        }
        return true;
    }

    /**
     * Waits until the node is closed, is removed from its group, or fails.
     *
     * @throws NodeFailedException if the node failed
     */
    public void awaitTermination() throws InterruptedException, NodeFailedException {
        try {
            termination().get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof NodeFailedException failed) {
                throw failed;
            }
            throw new NodeFailedException("the node failed", e.getCause());
        }
    }

    /** Returns a future that completes when {@link #awaitTermination} would return or throw. */
    public CompletableFuture<Void> termination() {
        return lifecycle.termination();
    }

    /** Fails the node as a fatal error would, for example after an uncaught exception on one of its threads. */
    public void fail(String what, Throwable cause) {
        fatal.onFatal(what, cause);
    }

    /** Internal: makes the node heed its JVM's heap. Only for {@code dsfm node}, whose nodes have the JVM to themselves. */
    public void watchHeap(Supplier<HeapUsage> gauge) {
        parts.watchHeap(gauge);
    }

    /** The configuration with which this node was started. */
    public NodeConfig config() {
        return config;
    }

    /** Whether this node is the leader and serves clients. */
    public boolean isLeaderReady() {
        return parts.log().isLeaderReady();
    }

    /** Internal: returns the term in which this node is the leader and serves clients, if it is. */
    public OptionalLong leaderTerm() {
        if (!isLeaderReady()) {
            return OptionalLong.empty();
        }
        // Not the current term, which may already be a successor's. The log gets its entries only after the role has
        // changed.
        long term = parts.log().lastEntry().term();
        return leadsIn(term) ? OptionalLong.of(term) : OptionalLong.empty();
    }

    /** Internal: whether this node still leads in a term from {@link #leaderTerm}. Never blocks. */
    public boolean leadsIn(long term) {
        return isLeaderReady() && parts.log().term() == term;
    }

    /** Internal: reads the metrics of {@code /metrics}, except for the JVM's. */
    public CompletableFuture<Exposition> readMetrics() {
        return parts.pages().readMetrics();
    }

    /** Whether this node passes its readiness check. */
    public boolean isReady() {
        return parts.readiness().ready().isHealthy();
    }

    /** Describes the node's role if it is ready, and otherwise why it is not. */
    public String readiness() {
        return parts.readiness().ready().reason();
    }

    /** Whether this node has nothing to do: it knows no leader, and has executed its whole log. */
    public boolean isWaitingForLeader() {
        return parts.log().leaderId() == null && parts.execution().executedAll() != null;
    }

    /**
     * Whether this node is eligible to campaign: at least one instance is trusted, and a leader has confirmed that the
     * log again holds every entry that the node acknowledged before it restarted. Other nodes may still reject it.
     */
    public boolean isFitToLead() {
        return parts.group().peers().isFitToLead();
    }

    /** Takes a snapshot, as {@code dsfm snapshot --portable} does. Completes with its index. */
    public CompletableFuture<Long> snapshot() {
        return parts.snapshotParts()
                .snapshots()
                .take()
                .thenApply(taken -> taken.stored().index());
    }

    /**
     * Shuts down gracefully, in bounded time: transfers leadership if this node has it, and finishes work in progress.
     * If another thread is already closing the node, waits for it. If the disk hangs, this returns 30 seconds after
     * {@code timeouts.shutdown}, and the data directory stays locked until the disk responds.
     */
    @Override
    public void close() {
        synchronized (closing) {
            try {
                Termination.runWithin(config.timeouts().shutdown().plus(CLOSE_MARGIN), "stop", this::stop);
            } finally {
                lifecycle.endStop(); // even after an error, so that no caller waits forever
            }
        }
    }

    private void stop() {
        NodeState previous = lifecycle.beginStop();
        if (previous == null) {
            return;
        }
        boolean hasFailed = previous == NodeState.FAILED;
        long deadlineNanos = System.nanoTime() + config.timeouts().shutdown().toNanos();
        if (!hasFailed) {
            parts.group().calls().onShutdown();
            transferLeadership(deadlineNanos);
        }
        parts.closeApi(Duration.ofNanos(hasFailed ? 0 : Math.max(0, deadlineNanos - System.nanoTime())));
        parts.closeCalls();
        gateway.close();
        if (hasFailed) {
            parts.abort();
        }
        boolean isClean = parts.close();
        if (isClean && !hasFailed) {
            parts.recordCleanShutdown();
        }
        directory.close();
        LOG.info("node stopped: node={}, group={}", config.node(), config.group());
    }

    private void transferLeadership(long deadlineNanos) {
        long silentMillisMax = config.timeouts().electionMin().toMillis();
        List<String> successors = parts.group().leadership().successors(silentMillisMax);
        for (int i = 0; i < successors.size(); i++) {
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            if (leftMillis <= 0) {
                return;
            }
            // Split the remaining time between the successors, so that an unresponsive one cannot use it all.
            long timeoutMillis = Math.max(1, leftMillis / (successors.size() - i));
            boolean isSettled = transferLeadership(successors.get(i), timeoutMillis);
            if (isSettled) {
                return;
            }
        }
    }

    /** Returns false if the next successor should be tried. */
    private boolean transferLeadership(String successor, long timeoutMillis) {
        try {
            parts.group()
                    .leadership()
                    .transfer(successor, timeoutMillis)
                    .get(timeoutMillis + GRACE_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        } catch (ExecutionException | TimeoutException e) {
            LOG.info(
                    "leadership was not transferred before shutdown, which is normal if the whole group is stopping;"
                            + " otherwise the other nodes will hold an election: to={}",
                    successor);
            LOG.debug("leadership transfer failed", e);
            return !parts.log().isLeader();
        }
    }

    /** The node's internals, for this package's tests. */
    public NodeParts parts() {
        return parts;
    }
}
