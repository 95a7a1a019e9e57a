package io.dsfm.ratis.node;

import io.dsfm.ratis.client.DatedAnswer;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.network.gateway.EntryTimer;
import io.dsfm.ratis.network.gateway.NodeService;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.network.gateway.Requests;
import io.dsfm.ratis.network.gateway.StreamSink;
import io.dsfm.ratis.network.gateway.SubmitReader;
import io.dsfm.ratis.node.monitoring.DisputeReader;
import io.dsfm.ratis.node.monitoring.StatusReader;
import io.dsfm.ratis.node.monitoring.StopNotices;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.request.ClientNames;
import io.dsfm.ratis.node.request.DecisionRequests;
import io.dsfm.ratis.node.request.InputRequests;
import io.dsfm.ratis.node.request.MemberDirectory;
import io.dsfm.ratis.node.request.MemberRequests;
import io.dsfm.ratis.node.request.ReadRequests;
import io.dsfm.ratis.node.request.RoomAdmission;
import io.dsfm.ratis.node.request.SessionRequests;
import io.dsfm.ratis.node.request.TableViews;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.node.upgrade.VersionChange;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.DeployAction;
import io.dsfm.ratis.proto.DeployReply;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Differences;
import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.InputsRequest;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.LoggedInputs;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.OpenSession;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SnapshotTaken;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.StopNotice;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.stored.backup.BackupSender;
import io.dsfm.ratis.stored.directory.RestoredCalls;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.tls.Caller;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Routes clients' requests from the {@linkplain io.dsfm.ratis.network.gateway gateway} to the components that serve them.
 *
 * <p>Threading: any thread; nothing blocks.
 */
final class NodeBackend implements NodeService {

    /** Asks all idle subscribers together to probe at most 100 times per second. */
    private static final long PROBE_MILLIS_PER_SUBSCRIBER = 10;

    private final NodeConfig config;
    private final RatisReplica log;
    private final Execution execution;
    private final Snapshots snapshots;
    private final GroupParts group;
    private final RequestParts requestParts;
    private final AccessParts access;
    private final UpgradeParts upgrade;
    private final CallParts calls;
    private final VersionChange versions;
    private final StopNotices stopNotices;
    private final StatusReader statusReader;
    private final DisputeReader disputes;
    private final BackupSender backups;
    private final MemberDirectory directory;
    private final SessionRequests sessions;
    private final RoomAdmission roomAdmission;
    private final ReadRequests reads;
    private final TableViews tables;
    private final InputRequests inputs = new InputRequests();
    private final MemberRequests members;

    /** The components behind the operator's requests for status, backups and snapshots, and behind the notice of a stop. */
    record Operations(StatusReader status, BackupSender backups, Snapshots snapshots, StopNotices stopNotices) {}

    NodeBackend(
            NodeConfig config,
            PeerNetwork network,
            StorageParts storage,
            Execution execution,
            GroupParts group,
            RequestParts requestParts,
            AccessParts access,
            UpgradeParts upgrade,
            CallParts calls,
            Operations operations) {
        this.config = config;
        this.log = storage.log();
        this.execution = execution;
        this.group = group;
        this.requestParts = requestParts;
        this.access = access;
        this.upgrade = upgrade;
        this.calls = calls;
        this.versions = upgrade.versions().change();
        this.statusReader = operations.status();
        this.disputes = new DisputeReader(log, execution, storage.store());
        this.backups = operations.backups();
        this.snapshots = operations.snapshots();
        this.stopNotices = operations.stopNotices();
        String node = config.node();
        PeerParts peers = group.peers();
        directory = new MemberDirectory(config.network(), group.members()::all, network::clientAddresses);
        sessions = new SessionRequests(
                log,
                group.leadership(),
                requestParts.inputPath(),
                execution,
                requestParts.features(),
                requestParts.compatibility(),
                requestParts.names());
        roomAdmission = new RoomAdmission(peers.roomNotices, group.leadership(), execution);
        reads = new ReadRequests(
                node, log, group.members(), group.leadership(), execution, peers.rivals, peers.staleness);
        tables = new TableViews(
                execution,
                query -> reads.query("", query, new QueryTicket()),
                group.join()::groupIdText,
                storage.store().directory().temporary(),
                TableViews.IDLE);
        members = new MemberRequests(log, group.leadership(), group.changes());
    }

    @Override
    public Welcome welcome() {
        return Welcome.newBuilder()
                .setGroup(config.group())
                .setGroupIdentity(group.join().groupIdText())
                .setNode(config.node())
                .setApplication(config.application())
                .setSpecificationVersion(versions.version())
                .setSupportsInputs(true)
                .setSupportsAudiences(true)
                .setIdleProbeMillis(idleProbeMillis())
                .setSupportsKeys(true)
                .setSupportsVouchers(true)
                .setSupportsDelegation(true)
                .setSupportsHistory(true)
                .setSupportsDeploy(true)
                .setSupportsArchive(true)
                .setLeader(leader())
                .addAllMembers(directory.all())
                .build();
    }

    private int idleProbeMillis() {
        long limitMillis = config.timeouts().idle().toMillis() / 2;
        return (int) Math.min(execution.stream().subscribers() * PROBE_MILLIS_PER_SUBSCRIBER, limitMillis);
    }

    @Override
    public HostPort tunnelTarget(String address) {
        return directory.tunnelTarget(address);
    }

    @Override
    public Leader leader() {
        return group.leadership().leader();
    }

    @Override
    public int submit(Requests requests, OutcomeSink sink) {
        return sessions.submit(requests, sink);
    }

    @Override
    public @Nullable String whyNoKeys() {
        return log.isLeaderReady() ? requestParts.features().refusalOfKeys() : null;
    }

    @Override
    public Refusal.@Nullable Builder refusalOfCallers() {
        // Nobody has asked for implied callers, so a member that has never connected must not stop the group.
        boolean isImplied =
                access.callers().isImplied() && requestParts.features().mayImplyCallers();
        if (isImplied || requestParts.features().supportsCallers()) {
            return null;
        }
        String why = log.isLeaderReady() ? requestParts.features().refusalOfCallers() : null;
        Refusal.Builder temporary = refusal().toBuilder();
        return why == null
                ? temporary
                : temporary.setReason(RefusalReason.KEYS_UNSUPPORTED).setDetail(why);
    }

    @Override
    public Refusal.@Nullable Builder refusalOfCalls() {
        return refusalForNow(requestParts.features().whyNoCalls());
    }

    @Override
    public Refusal.@Nullable Builder refusalOfShard() {
        return refusalForNow(access.shard().whyClosed());
    }

    /** Returns null if there is no reason. A follower sends the client to the leader instead. */
    private Refusal.@Nullable Builder refusalForNow(@Nullable String why) {
        if (why == null) {
            return null;
        }
        return (log.isLeader() ? group.leadership().refusal(RefusalReason.BUSY, why) : refusal()).toBuilder();
    }

    @Override
    public Caller identify(Caller client) {
        return access.callers().ofConnection(client);
    }

    @Override
    public CallerPolicy callers() {
        return access.callers();
    }

    @Override
    public MethodGuard methodGuard() {
        return access.methods().guard();
    }

    @Override
    public @Nullable TokenVerifier tokens() {
        return access.tokens().verifier();
    }

    @Override
    public int bufferBytesMin(int configuredOutputBytes) {
        int declaredBytes = execution.mostAdvanced().progress().declaredOutputBytes();
        return OutputLimit.bufferBytesMin(configuredOutputBytes, declaredBytes);
    }

    @Override
    public boolean hasCallers() {
        return access.callers().isOn();
    }

    @Override
    public String identityOf(Caller client) {
        return requestParts.names().identityOf(client);
    }

    @Override
    public Refusal.@Nullable Builder refusalOfIdentity(Caller client) {
        return refusalForNow(requestParts.names().isPending(client) ? ClientNames.PENDING : null);
    }

    @Override
    public boolean isGenuine(String voucher) {
        return access.callers().isGenuine(voucher);
    }

    @Override
    public Refusal.@Nullable Builder refusalForHeap(SubmitReader request, Caller caller) {
        return roomAdmission.check(request, caller);
    }

    @Override
    public Refusal refusal() {
        return group.leadership().refusal();
    }

    @Override
    public Refusal refusalOfInput() {
        return requestParts.inputPath().refusal();
    }

    @Override
    public @Nullable Refusal openSession(OpenSession request, OutcomeSink sink) {
        return sessions.openSession(request, sink);
    }

    @Override
    public void attach(long clientId, long sessionId, OutcomeSink sink) {
        sessions.attach(clientId, sessionId, sink);
    }

    @Override
    public void detach(long[] clientIds, OutcomeSink sink) {
        execution.release().detach(clientIds, sink);
    }

    @Override
    public void keepAlive(long clientId, long sessionId, OutcomeSink sink) {
        sessions.keepAlive(clientId, sessionId, sink);
    }

    @Override
    public void closeSession(long clientId, long sessionId, OutcomeSink sink) {
        sessions.closeSession(clientId, sessionId, sink);
    }

    @Override
    public CompletableFuture<byte[]> query(String caller, byte[] query, QueryTicket ticket) {
        return calls.checkIntroduction(query, reads.query(caller, query, ticket));
    }

    @Override
    public EntryTimer entryTimer() {
        return execution.release().times().entryTimer();
    }

    @Override
    public CompletableFuture<TablePage> readTables(TableRequest request) {
        return tables.read(request);
    }

    @Override
    public CompletableFuture<DatedAnswer> queryHere(String caller, byte[] query, QueryTicket ticket) {
        return reads.queryHere(caller, query, ticket);
    }

    @Override
    public CompletableFuture<LoggedInputs> inputs(InputsRequest request) {
        return request.hasRestoredOffset()
                ? inputs.readRestored(new RestoredCalls(config.dataDirectory()), request.getRestoredOffset())
                : inputs.read(log.reader(), request.getFromIndex());
    }

    @Override
    public void subscribe(Subscribe request, StreamSink sink) {
        if (group.peers().catchUp.isReturning() && execution.stream().newest() > 0 && !execution.isRestoring()) {
            // An operator may have revoked its stored results meanwhile.
            execution.stream().redirect(request, sink, "this node is catching up after its start");
        } else {
            reads.subscribe(request, sink);
        }
    }

    @Override
    public void credit(long subscriptionId, long bytes, long maxBytes, StreamSink sink) {
        execution.stream().credit(subscriptionId, bytes, maxBytes, sink);
    }

    @Override
    public void unsubscribe(long subscriptionId, StreamSink sink) {
        execution.stream().unsubscribe(subscriptionId, sink);
    }

    @Override
    public void unsubscribe(StreamSink sink) {
        execution.stream().unsubscribe(sink);
    }

    @Override
    public CompletableFuture<Status> status() {
        return statusReader.read();
    }

    @Override
    public CompletableFuture<Status> glance() {
        return statusReader.glance();
    }

    @Override
    public CommandProgress progress(ClientFrame command) {
        return switch (command.getKindCase()) {
            case SNAPSHOT -> snapshots.progress();
            case MEMBER ->
                command.getMember().getAction() == MemberAction.ADD_MEMBER
                        ? group.learners().of(command.getMember().getNode())
                        : CommandProgress.newBuilder()
                                .setActivity("waiting for the membership change to commit")
                                .setRemaining(0)
                                .build();
            case DEPLOY ->
                CommandProgress.newBuilder().setActivity("checking the jar").build();
            case TRY_VERSION -> versions.trialProgress();
            case ACTIVATE -> versions.activationProgress();
            default -> CommandProgress.newBuilder().setActivity("running").build();
        };
    }

    @Override
    public CompletableFuture<SnapshotTaken> snapshot(boolean mayBeLocal) {
        return snapshots.take(mayBeLocal).handle((taken, failure) -> {
            if (failure != null) {
                throw new RefusedException(RefusalReason.FAILED, "snapshot failed: " + failure.getMessage());
            }
            return SnapshotTaken.newBuilder()
                    .setIndex(taken.stored().index())
                    .setSequence(taken.sequence())
                    .setSizeBytes(taken.sizeBytes())
                    .setFile(taken.stored().file().toString())
                    .setLocal(taken.isLocal())
                    .build();
        });
    }

    @Override
    public CompletableFuture<Void> changeMember(MemberRequest request) {
        return members.changeMember(request);
    }

    @Override
    public CompletableFuture<BackupPiece> backup(BackupRequest request) {
        return backups.next(request).exceptionally(failure -> {
            throw new RefusedException(RefusalReason.FAILED, "backup failed: " + failure.getMessage());
        });
    }

    @Override
    public CompletableFuture<Differences> differences() {
        // Asynchronous, because it blocks until the shadows have reported.
        return CompletableFuture.supplyAsync(() -> upgrade.shadows().differences(config.node()), Daemons.POOL);
    }

    @Override
    public CompletableFuture<VersionHistory> history(HistoryRequest request) {
        return CompletableFuture.completedFuture(versions.history(request));
    }

    @Override
    public CompletableFuture<VersionTried> tryVersion(int version, boolean keepStandby) {
        // Followers check too, because the leader may be the member that is not upgraded.
        return whyUnsupported(version, upgrade.deployment().jarFor(version, false))
                .thenCompose(problem -> problem.isEmpty()
                        ? trySupported(version, keepStandby)
                        : CompletableFuture.completedFuture(VersionTried.newBuilder()
                                .setPresentVersion(versions.version())
                                .setProblem(problem)
                                .build()));
    }

    private CompletableFuture<String> whyUnsupported(int version, long jar) {
        return versions.whyUnsupported(version, jar, requestParts.features().whyNoAudiences());
    }

    private CompletableFuture<VersionTried> trySupported(int version, boolean keepStandby) {
        boolean isPending = upgrade.deployment().isShadowPending(version);
        return versions.tryOut(
                        version, upgrade.deployment().jarFor(version, keepStandby), keepStandby, upgrade.shadows())
                .thenApply(tried -> tried.toBuilder()
                        .addAllWarnings(access.methods().warnings(version))
                        .build())
                .thenApply(tried -> isPending
                        ? tried.toBuilder()
                                .setTrouble("the shadow waits for a snapshot, or for the node to catch up")
                                .build()
                        : tried);
    }

    @Override
    public CompletableFuture<DeployReply> deploy(DeployRequest request, String sender) {
        if (request.getAction() == DeployAction.DEPLOY_STAGE) {
            group.leaderReturn()
                    .hold(); // a preferred node that is down now will lack the jar, and could not activate it
        }
        return upgrade.deployment().onRequest(request, sender);
    }

    @Override
    public CompletableFuture<Activated> activate(int version, long jar) {
        if (jar != DeployedJars.CONFIGURED && !requestParts.features().supportsDeployedJars()) {
            return CompletableFuture.failedFuture(new RefusedException(
                    RefusalReason.FAILED,
                    "a member may run an earlier version of dsfm that cannot deploy: upgrade or remove it first"));
        }
        return log.isLeaderReady()
                ? group.changes().withMembersFixed("version " + version, () -> activateIfSupported(version, jar))
                : CompletableFuture.failedFuture(new RefusedException(refusal()));
    }

    private CompletableFuture<Activated> activateIfSupported(int version, long jar) {
        return whyUnsupported(version, jar)
                .thenCompose(problem -> problem.isEmpty()
                        ? versions.activate(version, jar, requestParts.inputPath())
                        : CompletableFuture.failedFuture(new RefusedException(RefusalReason.FAILED, problem)));
    }

    @Override
    public CompletableFuture<Void> transfer(String node) {
        return group.leaderReturn().transferAndHold(node);
    }

    @Override
    public CompletableFuture<DisputeReport> dispute(long sequence) {
        return disputes.read(sequence);
    }

    @Override
    public CompletableFuture<Long> decide(DecideRequest request) {
        return new DecisionRequests(execution.release(), requestParts::decide).decide(request);
    }

    @Override
    public CompletableFuture<String> skip(SkipRequest request) {
        return group.join().isParticipating()
                ? group.calls().skipRequests().onRequest(request)
                : CompletableFuture.failedFuture(new RefusedException(
                        RefusalReason.FAILED, "this node has no data, so it does not know what it has released"));
    }

    @Override
    public void onStopNotice(StopNotice notice) {
        stopNotices.onNotice(notice, System.nanoTime());
    }

    @Override
    public void permitBootstrap() {
        group.join().permitBootstrap();
    }
}
