package io.dsfm.ratis.node;

import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.gateway.Gateway;
import io.dsfm.ratis.network.http.HttpSite;
import io.dsfm.ratis.node.calls.ShardGate;
import io.dsfm.ratis.node.calls.ShardOpener;
import io.dsfm.ratis.node.group.lifecycle.NodeLifecycle;
import io.dsfm.ratis.node.group.recovery.GracefulShutdown;
import io.dsfm.ratis.node.instance.DigestSchedule;
import io.dsfm.ratis.node.monitoring.ApplicationMetrics;
import io.dsfm.ratis.node.monitoring.CallReport;
import io.dsfm.ratis.node.monitoring.JvmMetrics;
import io.dsfm.ratis.node.monitoring.LocalHealth;
import io.dsfm.ratis.node.monitoring.NodeMetrics;
import io.dsfm.ratis.node.monitoring.NodePages;
import io.dsfm.ratis.node.monitoring.Readiness;
import io.dsfm.ratis.node.monitoring.SharedEventsWatch;
import io.dsfm.ratis.node.monitoring.StatusReader;
import io.dsfm.ratis.node.monitoring.StopNotices;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.FinalEntries;
import io.dsfm.ratis.node.release.StateRecheck;
import io.dsfm.ratis.node.release.stream.StreamWatch;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.VersionArchive;
import io.dsfm.ratis.node.upgrade.VersionChange;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.PeerWiring;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.stored.backup.ArchiveSource;
import io.dsfm.ratis.stored.backup.BackupSender;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.disk.Scrubber;
import io.dsfm.ratis.support.memory.HeapUsage;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.tls.NodeTls;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a node's assemblies, and starts and stops them in order.
 *
 * <pre>
 * StorageParts       the Raft log and the snapshot files
 * ExecutionParts     the instances, the release of results, and the result stream
 * SnapshotParts      restoring and writing snapshots
 * NodeVersions       the application's versions
 * GroupParts         membership, elections, and the protocols between the nodes
 * RequestParts       from a request to a log entry
 * MaintenanceParts   recovery, snapshot checks and erasure
 * CallParts          calls between groups
 * AccessParts        callers, tokens, restricted methods and a shard's gate
 * MonitoringParts    metrics and readiness
 * UpgradeParts       deployed jars and shadows
 * ScrubParts         rereading the stored files
 * </pre>
 *
 * <p>Each is created from earlier ones only, and none sees this class. Calls in the other direction go through {@link
 * NodeEvents}, which components receive in {@link #start}, and through {@link GroupParts.Callbacks}.
 *
 * <p>Threading: one thread creates, starts and closes the node.
 */
final class NodeParts {

    private static final Logger LOG = LoggerFactory.getLogger(NodeParts.class);
    /** How long a backup waits for its client, or for the entries that it must include. */
    private static final Duration BACKUP_TIMEOUT = Duration.ofSeconds(20);

    private final NodeMetrics metrics = new NodeMetrics();
    private final NodePorts ports = new NodePorts();
    private final NodeConfig config;
    private final StoredState stored;
    private final Surroundings surroundings;
    private final StorageParts storage;
    private final DigestSchedule digests;
    private final StateRecheck recheck;
    private final Execution execution;
    private final SnapshotParts snapshotParts;
    private final NodeVersions versions;
    private final GroupParts group;
    private final RequestParts requests;
    private final MaintenanceParts maintenance;
    private final CallParts calls;
    private final AccessParts access;
    private final MonitoringParts monitoring;
    private final UpgradeParts upgrade;
    private final ScrubParts scrub;
    private final StreamWatch streamWatch;
    private final SharedEventsWatch sharedEvents;

    /** Whether shutdown should flush the log: Ratis has started, and the node has not failed. */
    private volatile boolean shouldFlush;

    /** Used by the tick thread. */
    private boolean isStopAnnounced;

    /** Creates the components without starting them. {@code onRemoved} runs if the group removes this node. */
    NodeParts(
            NodeLifecycle lifecycle,
            StoredState stored,
            InstalledBuilds builds,
            VersionArchive archive,
            Surroundings surroundings,
            Runnable onRemoved,
            Fatal fatal)
            throws ConfigException {
        this.stored = stored;
        this.surroundings = surroundings;
        config = stored.config();
        PeerNetwork network = surroundings.network();
        CallerPolicy callers = new CallerPolicy(config, network.secret(), network::isSecret);

        storage = new StorageParts(stored, network, builds.version());
        ExecutionParts executing = ExecutionParts.create(stored, storage, builds, archive, metrics, fatal);
        execution = executing.execution();
        digests = executing.digests();
        recheck = executing.recheck();
        snapshotParts = SnapshotParts.create(stored, storage, execution, builds, fatal);
        snapshotParts
                .loader()
                .replaceRefused(!stored.members().others(config.node()).isEmpty(), archive::hasIncompatibleJar);
        Snapshots snapshots = snapshotParts.snapshots();
        VersionChange change = new VersionChange(
                execution,
                snapshots,
                storage.store(),
                snapshotParts.dataVersion(),
                archive,
                builds,
                stored.directory());
        versions = new NodeVersions(builds, archive, change);

        GroupParts.Callbacks callbacks =
                new GroupParts.Callbacks(onRemoved, ports::onMembersChanged, this::onJarRequest, fatal);
        group = new GroupParts(stored, network, storage, executing, snapshots, lifecycle, callbacks);
        requests = new RequestParts(stored, surroundings, storage, execution, group, builds, callers, metrics, fatal);
        maintenance = new MaintenanceParts(config, network, storage, execution, snapshotParts, group, requests, fatal);
        streamWatch = new StreamWatch(
                execution.stream(),
                group.catchUp()::leaderSilentNanos,
                () -> stored.recovery().watermark().sequence());
        ShardGate shard = new ShardGate(config);
        calls = new CallParts(config, surroundings, execution, group, requests.features(), shard, fatal);

        MethodWatch methods = new MethodWatch(config, callers, versions, execution, group, fatal);
        access = new AccessParts(callers, new NodeTokens(), methods, shard);
        sharedEvents = new SharedEventsWatch(config, callers, execution);
        LocalHealth health = new LocalHealth(
                execution,
                stored.directory().toFile(),
                storage.disk(),
                surroundings.tls(),
                config.api(),
                ports::isApiOpen,
                methods.guard(),
                shard::warning,
                group.calls()::whyUndecided);
        Readiness readiness = new Readiness(
                lifecycle,
                storage.log(),
                execution,
                snapshots,
                stored.recovery(),
                group.catchUp(),
                health,
                requests.inputPath()::waiting);
        CallReport callReport = new CallReport(config.group(), calls::pairs, surroundings.epochNanos());
        monitoring = new MonitoringParts(
                metrics, new ApplicationMetrics(execution), readiness, new StopNotices(), callReport);

        upgrade = new UpgradeParts(config, network, storage, execution, snapshots, group, versions);
        SmallFiles small = new SmallFiles(
                stored,
                storage.log(),
                snapshotParts.dataVersion(),
                group.peers().membership,
                group.calls().skips(),
                versions.archive());
        scrub = new ScrubParts(storage, execution, snapshots, upgrade.deployment(), small);
    }

    private CompletableFuture<DeployRequest> onJarRequest(Peer.JarRead request) {
        return upgrade.onJarRequest(request);
    }

    /**
     * Starts all components and opens the ports, then starts restoring the state. If this throws, the caller must still
     * call {@link #close}.
     *
     * @return the client port, which the caller closes before the other components
     */
    Gateway start() throws ConfigException, NodeStartException {
        access.methods().checkAtStartup();
        ShardOpener.checkAtStartup(config, access.methods().guard()::isService);
        group.introduce(
                () -> versions.builds().handshakeVersion(group.join().identity(), versions.active()),
                requests::requirement);
        stored.recovery().learn(stored.missing());
        Optional.ofNullable(config.snapshots().erasure())
                .ifPresent(
                        limits -> execution.stream().limitAge(limits.results().toNanos()));
        execution.stream().start();

        startRaft();
        shouldFlush = true;
        group.events().onLogOpen();
        replayLog();

        group.startTicking(this::runSlowTasks);
        streamWatch.start();
        requests.inputPath().start();
        upgrade.start();

        registerMetrics();
        access.tokens().start(config, access.callers(), metrics);
        Gateway gateway = openPorts();
        if (new DiskSpace(config, stored.directory()).isLow()) { // the operator may have lowered snapshots.kept
            var unused = snapshotParts
                    .loader()
                    .outcome()
                    .thenRunAsync(
                            snapshotParts.snapshots()::compactAfterStart, task -> Daemons.start("compaction", task));
        }
        maintenance.start(config);
        scrub.scrubber().start();
        return gateway;
    }

    private void startRaft() throws ConfigException, NodeStartException {
        PeerWiring wiring = group.wiring(requests.clock(), execution.stream().foundIndex());
        // NodeEvents.onOpening starts execution and selects the newest snapshot.
        NodeEvents events = new NodeEvents(
                config,
                storage,
                execution,
                snapshotParts,
                group,
                requests.inputPath(),
                versions.archive().spans(),
                ports,
                calls,
                metrics);
        RaftStarter.start(stored, storage.log(), events, wiring, surroundings.entryBytesMax());
    }

    private void replayLog() throws NodeStartException {
        try {
            execution.open();
        } catch (IOException e) {
            throw new NodeStartException(
                    DiskFault.isEnvironmental(e) ? NodeStartException.Kind.FAILED : NodeStartException.Kind.DAMAGED,
                    DiskFault.explain("cannot read the stored log", e),
                    e);
        }
    }

    /** A leader whose state machine has stopped in a call may stay in office. Clients learn why their requests wait. */
    private void announceStop() {
        boolean hasStopped = storage.log().isLeader() && !execution.isFit() && execution.stuckCall() != null;
        if (hasStopped && !isStopAnnounced) {
            execution.release().announce(group.leadership().leader());
        }
        isStopAnnounced = hasStopped;
    }

    private void runSlowTasks() {
        monitoring.readiness().run();
        boolean expiresReplies = config.snapshots().erasure() != null;
        requests.features().remember(expiresReplies);
        if (!execution.isRestoring()) { // until then, the snapshot is unverified and no instance is trusted
            versions.change().run();
            Optional.ofNullable(surroundings.tls()).ifPresent(NodeTls::poll);
            maintenance.run();
            scrub.run();
            announceStop();
            calls.run();
            if (storage.disk().lacksSpace()) {
                snapshotParts.snapshots().compactEarly(storage.space().freeBytes());
            }
        }
        access.methods().run();
        sharedEvents.run();
        monitoring.calls().log();
        group.leaderReturn()
                .tick(
                        group.peers().membership.isVoter(),
                        () -> monitoring.shouldLead(
                                stored.directory(), group.peers().heaps.decisive()));
    }

    private void registerMetrics() {
        JvmMetrics.register(metrics);
        maintenance.registerMetrics(metrics);
        metrics.ofExecution(execution, digests);
        metrics.ofShadows(upgrade.shadows(), execution);
        metrics.ofInputPath(requests.inputPath());
        metrics.ofStorage(stored.directory(), storage.disk(), storage.store(), storage.snapshotProblems());
        metrics.ofScrubber(scrub.scrubber());
        metrics.ofGroup(group.members(), storage.log(), group.catchUp());
        metrics.ofPriority(config.network().priorities().of(config.node()));
        metrics.ofReadiness(monitoring.readiness());
        metrics.ofHeaps(group.peers().heaps, group.peers().roomNotices);
        metrics.ofCalls(monitoring.calls());
        metrics.ofTls(surroundings.tls());
    }

    /** Opens the HTTP port, if one is configured, and then the client port, which it returns. */
    private Gateway openPorts() throws ConfigException {
        NodeTls tls = surroundings.tls();
        StatusSections sections = new StatusSections(
                config,
                tls,
                storage,
                snapshotParts.snapshots().retention(),
                group,
                versions.change(),
                access,
                monitoring,
                ports,
                requests.compatibility());
        StatusReader status =
                new StatusReader(storage.log(), execution, digests, upgrade.shadows(), metrics, sections::describe);
        HostPort httpAddress = config.listening().httpAddress();
        if (httpAddress != null) {
            HttpSite site = monitoring.site(config, group.members(), storage.log(), execution, status);
            ports.openHttp(config, httpAddress, site, tls);
        }
        BackupSender backups = createBackupSender(status);
        NodeBackend.Operations operations =
                new NodeBackend.Operations(status, backups, snapshotParts.snapshots(), monitoring.stopNotices());
        NodeBackend backend = new NodeBackend(
                config,
                surroundings.network(),
                storage,
                execution,
                group,
                requests,
                access,
                upgrade,
                calls,
                operations);
        return ports.openClients(config, surroundings, backend, backups, metrics);
    }

    private BackupSender createBackupSender(StatusReader status) {
        ArchiveSource source = new ArchiveSource(
                storage.store().directory(),
                storage.store()::isRefused,
                storage.log().reader(),
                execution.feed()::skips,
                () -> status.glance().join(),
                execution::executedOfLog,
                new FinalEntries(execution)::archivableThrough,
                storage.archives(),
                storage.compactedTerms());
        return new BackupSender(
                source,
                maintenance.restorability(),
                this::backupOrigin,
                storage::durableCommitIndex,
                index -> group.calls().mayYetFail(index, storage.log().leaderId() != null),
                () -> execution.release().doubtsState()
                        || execution.release().dissents().hasLostAll(),
                BACKUP_TIMEOUT);
    }

    private BackupHeader.Origin backupOrigin() {
        return new BackupHeader.Origin(
                config.group(),
                group.join().identity(),
                config.node(),
                config.application(),
                versions.active(),
                group.join().ancestors());
    }

    /** Starts delivering calls to other groups. {@code clients} is the port that {@link #start} has returned. */
    void startCalls(Gateway clients) throws ConfigException {
        calls.start(clients, access.callers().proof());
    }

    /** Stops delivering calls. Call it before the client port closes. */
    void closeCalls() {
        calls.close();
    }

    /** Opens the API port, if one is configured. {@code clients} is the port that {@link #start} has returned. */
    void openApi(Gateway clients) throws ConfigException {
        Api settings = config.api();
        if (settings != null) {
            NodeApiHost host = new NodeApiHost(
                    config, surroundings.tls(), access, group.members(), versions, execution, clients, monitoring);
            ports.openApi(settings, host);
        }
    }

    /** Explains why the stored state could not be restored. Call it after {@link #close}, since it reads the log. */
    NodeStartException explain(Throwable restoreFailure) {
        return RaftStarter.explain(stored.raft(), config, restoreFailure);
    }

    /** Closes the API port, after waiting at most {@code timeout} for its calls. Call it before the client port closes. */
    void closeApi(Duration timeout) {
        ports.closeApi(timeout);
    }

    /** After a fatal error, keeps {@link #close} from waiting for instances or the disk. */
    void abort() {
        shouldFlush = false;
        execution.abort();
    }

    /** Stops everything except the client port; returns whether all components stopped cleanly. */
    boolean close() {
        ports.close();
        streamWatch.stop();
        access.tokens().close();
        try {
            scrub.scrubber().stop();
            maintenance.stop();
            upgrade.deployment().stop();
            snapshotParts.snapshots().close();

            upgrade.shadows().stop();
            requests.inputPath().stop();
            group.stopTicking();
            execution.flushes().end();
            if (shouldFlush) {
                group.closeLog();
            } else {
                storage.log().abort();
            }
            group.calls().close();
            group.close();
            execution.stop();
            execution.stream().stop();
            snapshotParts.snapshots().awaitJob();
            versions.change().archive();
            if (shouldFlush) { // otherwise a write may hang, and the garbage collector closes the files
                recheck.close();
                stored.recovery().close();
                stored.lastCalls().close();
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            LOG.warn("interrupted during shutdown: node={}", config.node());
        } catch (IOException e) {
            LOG.warn("the Raft server did not shut down cleanly: node={}, {}", config.node(), e.toString());
        }
        return false;
    }

    /** After a clean {@link #close}, writes the clean-shutdown marker if every acknowledged entry is on disk. */
    void recordCleanShutdown() {
        new GracefulShutdown(stored.recovery(), stored.directory(), stored.raft())
                .recordIfClean(
                        execution.release().released().watermark(),
                        storage.store().latestEntry());
    }

    /** Makes the node heed its JVM's heap. Only for a node that has the JVM to itself. */
    void watchHeap(Supplier<HeapUsage> gauge) {
        group.peers().heaps.watch(gauge);
    }

    // For DsfmNode, and for tests

    NodeConfig config() {
        return config;
    }

    RatisReplica log() {
        return storage.log();
    }

    Execution execution() {
        return execution;
    }

    Readiness readiness() {
        return monitoring.readiness();
    }

    NodePages pages() {
        return monitoring.pages(config, group.members(), storage.log(), execution);
    }

    StorageParts storage() {
        return storage;
    }

    SnapshotParts snapshotParts() {
        return snapshotParts;
    }

    RequestParts requests() {
        return requests;
    }

    GroupParts group() {
        return group;
    }

    CallParts calls() {
        return calls;
    }

    Scrubber scrubber() {
        return scrub.scrubber();
    }

    UpgradeParts upgrade() {
        return upgrade;
    }

    MonitoringParts monitoring() {
        return monitoring;
    }

    Surroundings surroundings() {
        return surroundings;
    }
}
