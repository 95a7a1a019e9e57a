package io.dsfm.ratis.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.Idempotency;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.KeyLimits;
import io.dsfm.ratis.core.KeyUsage;
import io.dsfm.ratis.core.Owner;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.core.ReleasePolicy;
import io.dsfm.ratis.core.Settings;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.gateway.Gateway;
import io.dsfm.ratis.network.peer.Introduction;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.node.group.lifecycle.NodeLifecycle;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.recovery.GracefulShutdown;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.node.instance.DigestSchedule;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.LeadLimit;
import io.dsfm.ratis.node.instance.SlowDigestWarning;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.FlushDelay;
import io.dsfm.ratis.node.monitoring.Housekeeping;
import io.dsfm.ratis.node.monitoring.JvmMetrics;
import io.dsfm.ratis.node.monitoring.LearnerProgress;
import io.dsfm.ratis.node.monitoring.LocalHealth;
import io.dsfm.ratis.node.monitoring.NodeMetrics;
import io.dsfm.ratis.node.monitoring.Readiness;
import io.dsfm.ratis.node.monitoring.StopNotices;
import io.dsfm.ratis.node.release.DivergenceAlarm;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseAgent;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.release.ResultPublisher;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.node.request.GroupFeatures;
import io.dsfm.ratis.node.request.UsedFeatures;
import io.dsfm.ratis.node.request.input.ExecutionView;
import io.dsfm.ratis.node.request.input.InputPath;
import io.dsfm.ratis.node.request.input.LeaderInputs;
import io.dsfm.ratis.node.request.input.LogClock;
import io.dsfm.ratis.node.snapshot.DataVersion;
import io.dsfm.ratis.node.snapshot.Eraser;
import io.dsfm.ratis.node.snapshot.OldestData;
import io.dsfm.ratis.node.snapshot.SnapshotLoader;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.node.upgrade.Deployment;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.JarKeeper;
import io.dsfm.ratis.node.upgrade.JarProtocol;
import io.dsfm.ratis.node.upgrade.VersionArchive;
import io.dsfm.ratis.node.upgrade.VersionChange;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.raft.LeaderLease;
import io.dsfm.ratis.raft.PeerWiring;
import io.dsfm.ratis.raft.ReplicationDelay;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.stored.backup.ArchiveHolds;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotProblems;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotTransfers;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles a node's components, and starts and stops them.
 *
 * <p>The constructor creates the components bottom-up, each from earlier ones only. Calls in the other direction go
 * through {@link NodeEvents}, which components receive in {@link #start}.
 *
 * <p>Threading: one thread creates, starts and closes the node.
 */
final class NodeParts {

    private static final Logger LOG = LoggerFactory.getLogger(NodeParts.class);
    /** How long shutdown waits for the log to be flushed, after any leadership transfer. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    final NodeConfig config;
    final Surroundings surroundings;
    final NodeMetrics metrics = new NodeMetrics();
    final Members members;
    final RecoveryState recovery;
    final JoinCoordinator join;
    final NodePorts ports = new NodePorts();
    final NodeTokens tokens = new NodeTokens();
    final ReplicationDelay replicationDelay;
    final RatisReplica log;
    final SnapshotStore store;
    final ArchiveHolds archives;
    final SnapshotProblems snapshotProblems = new SnapshotProblems();
    final DigestSchedule digests;
    final Execution execution;
    final Snapshots snapshots;
    final CallWatch calls;
    final SnapshotLoader restore;
    final VersionArchive archive;
    final VersionChange versions;
    final JarProtocol jarPeers;
    final Deployment deployment;
    final LeaderLease lease;
    final PeerParts peers;
    final PeerEvents peerEvents;
    final LearnerProgress learners;
    final Leadership leadership;
    final InputPath inputPath;
    final Readiness readiness;
    final GroupFeatures features;
    final CallerPolicy callers;
    final MethodWatch methods;
    final StopNotices stopNotices = new StopNotices();

    private final StoredState stored;
    private final InstalledBuilds builds;
    private final Fatal fatal;
    private final SnapshotTransfers transfers;
    private final LogClock clock;
    private final UsedFeatures usedFeatures;
    private final Housekeeping housekeeping;
    private final OldestData oldest;
    private final Eraser eraser;

    /** Set by {@link #start}. */
    volatile Shadows shadows = Shadows.NONE;
    /** Whether shutdown should flush the log: Ratis has started, and the node has not failed. */
    private volatile boolean shouldFlush;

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
        this.archive = archive;
        this.stored = stored;
        this.builds = builds;
        this.surroundings = surroundings;
        this.fatal = fatal;
        config = stored.config();
        callers = new CallerPolicy(config, surroundings.network().secret(), surroundings.network()::isSecret);
        members = stored.members();
        recovery = stored.recovery();
        join = stored.join();
        Path directory = stored.directory();
        ReleaseLevel level = ReleaseRules.level(config);

        // Storage
        replicationDelay = level == ReleaseLevel.LOCAL
                ? ReplicationDelay.every(config.timeouts().replicationPause())
                : ReplicationDelay.NONE;
        log = new RatisReplica(config, stored.raft(), surroundings.network(), replicationDelay);
        store = new SnapshotStore(
                stored.raft(), new SnapshotFile.Identity(config.group(), config.application(), builds.version()));
        archives = new ArchiveHolds(stored.raft().segments());
        transfers = new SnapshotTransfers(store, snapshotProblems);

        // Execution and release
        lease = new LeaderLease(config.members().size() - 1);
        ReleaseRules rules = releaseRules(level);
        digests = new DigestSchedule(builds.instances(), System::nanoTime, new SlowDigestWarning(config));
        execution = createExecution(rules);
        // A lone voter would elect itself before it has its state, since no other node could reject it.
        Runnable onDeferred = config.members().size() == 1 ? log.elections()::deferFirstElection : () -> {};
        restore = new SnapshotLoader(execution, store, onDeferred, fatal);
        DataVersion dataVersion = new DataVersion(store, directory, builds.version());
        snapshots = new Snapshots(
                config.snapshots(),
                store,
                execution,
                dataVersion,
                index -> log.purge(execution
                        .feed()
                        .pins()
                        .purgeableThrough(transfers.purgeableThrough(archives.purgeableThrough(index)))),
                snapshotProblems,
                () -> {});
        versions = new VersionChange(execution, snapshots, store, dataVersion, archive, builds, directory);

        // Coordination with the other nodes
        peers = new PeerParts(this, stored, rules.lease(), onRemoved, fatal);
        calls = new CallWatch(this, peers, stored);
        peerEvents = new PeerEvents(this, peers, lifecycle, fatal);
        leadership =
                new Leadership(log, members, execution, rules, peers.followers, peers.catchUp::leaderId, lifecycle);
        learners = new LearnerProgress(peers.followers, peers.snapshotPolls, transfers, execution);

        // Input
        ExecutionView view = ExecutionView.of(execution, level);
        clock = new LogClock(
                surroundings.epochNanos(),
                System::nanoTime,
                () -> view.progress().timestampNanos());
        usedFeatures = new UsedFeatures(
                log::term,
                calls.skips::stored,
                () -> view.progress().keys(),
                () -> builds.jars().lastIndex() > 0 || view.progress().hasSeenCaller(),
                join::excludesLegacyNodes,
                () -> view.progress().hasOwners());
        features = new GroupFeatures(directory, surroundings.network(), peers.changes::othersAndNewcomer, usedFeatures);
        LeaderInputs leaderInputs = new LeaderInputs(
                settings(), () -> keyLimits(view.progress().keys()), view, clock::now, System::nanoTime);
        inputPath = new InputPath(
                config.limits(), leaderInputs, log, view, System::nanoTime, leadership::refusal, metrics, fatal);

        // Periodic tasks
        NodeTls tls = surroundings.tls();
        housekeeping = new Housekeeping(execution, store, snapshots, leadership, peers.snapshotPolls::executedIndex);
        oldest = new OldestData(store, execution, clock::now);
        eraser = new Eraser(oldest, snapshots, log, this::expireReplies);
        methods = new MethodWatch(this, builds, fatal);
        LocalHealth health =
                new LocalHealth(execution, directory.toFile(), tls, config.api(), ports::isApiOpen, methods.guard);
        readiness = new Readiness(lifecycle, log, execution, snapshots, recovery, peers.catchUp, health);

        // Deployment
        jarPeers = new JarProtocol(builds.stored(), surroundings.network(), peers.changes::othersAndNewcomer);
        JarKeeper keeper = new JarKeeper(builds, execution, store, archive, jarPeers, log.reader());
        deployment = new Deployment(config, keeper, snapshots, peers.catchUp::isCaughtUp);
    }

    private ReleaseRules releaseRules(ReleaseLevel level) {
        // An instance's lead over another consists of queued inputs, the entries being executed, and queued outcomes.
        // An entry may come from any leader, so assume the largest that a configuration allows.
        int entryOutcomes = NodeConfig.Limits.ENTRY_INPUTS_MAX + 3 + Instance.TIMERS_FIRED_MAX;
        int leadMax = config.limits().queuedInputs() + 2 * entryOutcomes + Instance.OUTCOMES_WAITING_MAX;
        long leaseNanos = config.timeouts().electionMin().toNanos();
        List<String> voters = members.list().voterIds();
        return new ReleaseRules(
                level,
                voters,
                voters.indexOf(config.node()),
                leadMax,
                config.arbiter(),
                () -> lease.isHeld(System.nanoTime(), leaseNanos));
    }

    private Execution createExecution(ReleaseRules rules) throws ConfigException {
        EntryFeed feed = new EntryFeed(builds.instances() + 1, log.reader()); // + 1: the release agent
        List<Instance> instances = InstanceFactory.create(
                config, builds, store, feed, stored.slowCalls(), stored.lastCalls(), digests, fatal);
        DivergenceAlarm alarm = new DivergenceAlarm(
                config.node(),
                instances.size(),
                ordinal -> instances.get(ordinal).profile().label());
        alarm.suspect(archive::changedJar);
        StreamAgent stream =
                new StreamAgent(config.stream(), StoredState.resultsDirectory(stored.directory()), System::nanoTime);
        ResultPublisher publisher = new ResultPublisher(stream, settings());
        publisher.register(metrics);
        ReleaseAgent release = new ReleaseAgent(
                instances, feed, rules, alarm, publisher, System::nanoTime, recovery::acknowledge, fatal);
        LeadLimit leadLimit = new LeadLimit(
                instances,
                config.limits().queuedInputs(),
                ReleasePolicy.instancesNeeded(
                        ReleasePolicy.parse(config.arbiter().policy())),
                release::decidedPosition,
                release::onFarBehind);
        boolean isCommitted = rules.level() == ReleaseLevel.COMMITTED;
        FlushDelay flushes =
                isCommitted ? FlushDelay.NONE : new FlushDelay(config.timeouts().flushPause());
        return new Execution(instances, feed, release, alarm, stream, leadLimit, flushes, isCommitted);
    }

    /** A key may be repeated until its retention ends, and that response must then last as long as a session. */
    private void expireReplies() {
        Duration age =
                config.sessions().timeout().plus(config.sessions().idempotency().retention());
        Input noOp = new Input.KeepAlive(0, 0, Owner.NONE);
        inputPath.offer(features.supportsReplyExpiry() ? new Input.ExpireReplies(age.toNanos()) : noOp, null);
        inputPath.signal();
    }

    private KeyLimits keyLimits(KeyUsage usage) {
        Idempotency keys = config.sessions().idempotency();
        KeyLimits limits = new KeyLimits(
                keys.minRetention().toNanos(), keys.retention().toNanos(), keys.maxBytes(), keys.softMaxBytes(), true);
        KeyLimits older = limits.forOlderMembers();
        // An upgraded group keeps the older format while it suffices, so that the upgrade can be rolled back.
        return usage.hasRoomUnder(older) || !features.supportsCompactKeys() ? older : limits;
    }

    private Settings settings() {
        NodeConfig.SessionLimits sessions = config.sessions();
        return new Settings(
                sessions.timeout().toNanos(),
                sessions.sessions(),
                sessions.answersKept(),
                sessions.answerBytesKept(),
                config.arbiter().digestInterval());
    }

    /**
     * Starts all components and opens the ports, then starts restoring the state. If this throws, the caller must still call {@link #close}.
     *
     * @return the client port, which the caller closes before the other components
     */
    Gateway start() throws ConfigException, NodeStartException {
        methods.checkAtStartup();
        surroundings
                .network()
                .introduce(new Introduction(
                        config.application(),
                        () -> builds.handshakeVersion(join.identity(), versions.version()),
                        join::identity,
                        peers.rivals,
                        usedFeatures::requirement));
        recovery.learn(stored.missing());
        var erasure = Optional.ofNullable(config.snapshots().erasure());
        erasure.ifPresent(limits -> execution.stream().limitAge(limits.results().toNanos()));
        execution.stream().start();

        long releasedIndex = execution.stream().foundIndex();
        PeerWiring wiring = new PeerWiring(
                surroundings.network(),
                peers.guard,
                lease,
                peerEvents,
                replicationDelay,
                peers.appendGate,
                transfers,
                clock,
                releasedIndex);
        // NodeEvents.onOpening starts execution and selects the newest snapshot.
        RaftStarter.start(stored, log, new NodeEvents(this), wiring, surroundings.entryBytesMax());
        shouldFlush = true;
        peerEvents.onLogOpen();
        replayLog();

        Runnable slowTasks = () -> {
            readiness.run();
            features.remember(erasure.isPresent());
            if (!execution.isRestoring()) { // until then, the snapshot is unverified and no instance is trusted
                versions.run();
                Optional.ofNullable(surroundings.tls()).ifPresent(NodeTls::poll);
                housekeeping.run();
            }
            methods.run();
        };
        peers.ticker.start(tick -> peerEvents.onTick(tick, slowTasks));
        inputPath.start();
        shadows = Shadows.start(config, builds.shadows(), builds.of(0), execution.feed(), store);
        deployment.start(shadows);

        registerMetrics();
        tokens.start(config, callers, metrics);
        Gateway gateway = ports.open(this);
        restore.start();
        erasure.ifPresent(eraser::start);
        return gateway;
    }

    private void registerMetrics() {
        JvmMetrics.register(metrics);
        oldest.register(metrics, archives::oldestNanos);
        metrics.ofExecution(execution, digests);
        metrics.ofShadows(shadows, execution);
        metrics.ofInputPath(inputPath);
        metrics.ofStorage(stored.directory(), store, snapshotProblems);
        metrics.ofGroup(members, log, peers.catchUp);
        metrics.ofReadiness(readiness);
        metrics.ofTls(surroundings.tls());
    }

    /** Explains why the stored state could not be restored. Call it after {@link #close}, since it reads the log. */
    NodeStartException explain(Throwable restoreFailure) {
        return RaftStarter.explain(stored.raft(), config, restoreFailure);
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

    /** After a fatal error, keeps {@link #close} from waiting for instances or the disk. */
    void abort() {
        shouldFlush = false;
        execution.abort();
    }

    /** Stops everything except the client port; returns whether all components stopped cleanly. */
    boolean close() {
        ports.close();
        tokens.close();
        try {
            eraser.stop();
            deployment.stop();
            snapshots.close();
            calls.close();
            shadows.stop();
            inputPath.stop();
            peers.ticker.stop();
            execution.flushes().end();
            closeLog();
            peers.close();
            execution.stop();
            execution.stream().stop();
            versions.archive();
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            LOG.warn("interrupted during shutdown: node={}", config.node());
        } catch (IOException e) {
            LOG.warn("the Raft server did not shut down cleanly: node={}, {}", config.node(), e.toString());
        }
        return false;
    }

    private void closeLog() throws IOException, InterruptedException {
        if (!shouldFlush) {
            log.abort();
            return;
        }
        Duration configured = config.timeouts().shutdown();
        Duration timeout = configured.compareTo(FLUSH_TIMEOUT) < 0 ? configured : FLUSH_TIMEOUT;
        peers.appendGate.close(timeout);
        log.close(timeout);
    }

    /** After a clean {@link #close}, writes the clean-shutdown marker if every acknowledged entry is on disk. */
    void recordCleanShutdown() {
        new GracefulShutdown(recovery, stored.directory(), stored.raft())
                .recordIfClean(execution.release().released().watermark(), store.latestEntry());
    }
}
