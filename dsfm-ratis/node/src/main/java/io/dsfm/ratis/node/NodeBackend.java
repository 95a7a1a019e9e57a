package io.dsfm.ratis.node;

import io.dsfm.ratis.client.DatedAnswer;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.core.DeployedJars;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.network.gateway.NodeService;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.network.gateway.Requests;
import io.dsfm.ratis.network.gateway.StreamSink;
import io.dsfm.ratis.node.monitoring.StatusReader;
import io.dsfm.ratis.node.request.InputRequests;
import io.dsfm.ratis.node.request.LogCompatibility;
import io.dsfm.ratis.node.request.MemberDirectory;
import io.dsfm.ratis.node.request.MemberRequests;
import io.dsfm.ratis.node.request.ReadRequests;
import io.dsfm.ratis.node.request.SessionRequests;
import io.dsfm.ratis.node.request.TableViews;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.proto.DeployReply;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Differences;
import io.dsfm.ratis.proto.HistoryRequest;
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
import io.dsfm.ratis.stored.backup.BackupSender;
import io.dsfm.ratis.tls.Caller;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Routes clients' requests from the {@linkplain io.dsfm.ratis.network.gateway gateway} to the components that serve them.
 *
 * <p>Threading: any thread; nothing blocks.
 */
final class NodeBackend implements NodeService {

    private final NodeParts parts;
    private final StatusReader statusReader;
    private final BackupSender backups;
    private final MemberDirectory directory;
    private final SessionRequests sessions;
    private final ReadRequests reads;
    private final TableViews tables;
    private final InputRequests inputs = new InputRequests();
    private final MemberRequests members;

    NodeBackend(NodeParts parts, StatusReader statusReader, BackupSender backups, LogCompatibility compatibility) {
        this.parts = parts;
        this.statusReader = statusReader;
        this.backups = backups;
        String node = parts.config.node();
        PeerParts peers = parts.peers;
        directory = new MemberDirectory(
                parts.config.network(), parts.members::all, parts.surroundings.network()::clientAddresses);
        sessions = new SessionRequests(
                parts.log, parts.leadership, parts.inputPath, parts.execution, parts.features, compatibility);
        reads = new ReadRequests(
                node, parts.log, parts.members, parts.leadership, parts.execution, peers.rivals, peers.staleness);
        tables = new TableViews(
                parts.execution,
                query -> reads.query("", query),
                parts.join::groupIdText,
                parts.store.directory().temporary(),
                TableViews.IDLE);
        members = new MemberRequests(parts.log, parts.leadership, peers.changes);
    }

    @Override
    public Welcome welcome() {
        return Welcome.newBuilder()
                .setGroup(parts.config.group())
                .setGroupIdentity(parts.join.groupIdText())
                .setNode(parts.config.node())
                .setApplication(parts.config.application())
                .setSpecificationVersion(parts.versions.version())
                .setSupportsInputs(true)
                .setSupportsKeys(true)
                .setSupportsVouchers(true)
                .setSupportsHistory(true)
                .setSupportsDeploy(true)
                .setSupportsArchive(true)
                .setLeader(leader())
                .addAllMembers(directory.all())
                .build();
    }

    @Override
    public HostPort tunnelTarget(String address) {
        return directory.tunnelTarget(address);
    }

    @Override
    public Leader leader() {
        return parts.leadership.leader();
    }

    @Override
    public int submit(Requests requests, OutcomeSink sink) {
        return sessions.submit(requests, sink);
    }

    @Override
    public @Nullable String whyNoKeys() {
        return parts.log.isLeaderReady() ? parts.features.refusalOfKeys() : null;
    }

    @Override
    public Refusal.@Nullable Builder refusalOfCallers() {
        if (parts.features.supportsCallers()) {
            return null;
        }
        String why = parts.log.isLeaderReady() ? parts.features.refusalOfCallers() : null;
        Refusal.Builder temporary = refusal().toBuilder();
        return why == null
                ? temporary
                : temporary.setReason(RefusalReason.KEYS_UNSUPPORTED).setDetail(why);
    }

    @Override
    public Caller identify(Caller client) {
        return parts.callers.ofConnection(client);
    }

    @Override
    public MethodGuard methodGuard() {
        return parts.methods.guard;
    }

    @Override
    public @Nullable TokenVerifier tokens() {
        return parts.tokens.verifier();
    }

    @Override
    public boolean hasCallers() {
        return parts.callers.isOn();
    }

    @Override
    public boolean isGenuine(String voucher) {
        return parts.callers.isGenuine(voucher);
    }

    @Override
    public Refusal refusal() {
        return parts.leadership.refusal();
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
        parts.execution.release().detach(clientIds, sink);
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
    public CompletableFuture<byte[]> query(String caller, byte[] query) {
        return reads.query(caller, query);
    }

    @Override
    public CompletableFuture<TablePage> readTables(TableRequest request) {
        return tables.read(request);
    }

    @Override
    public CompletableFuture<DatedAnswer> queryHere(String caller, byte[] query) {
        return reads.queryHere(caller, query);
    }

    @Override
    public CompletableFuture<LoggedInputs> inputs(long fromIndex) {
        return inputs.read(parts.log.reader(), fromIndex);
    }

    @Override
    public void subscribe(Subscribe request, StreamSink sink) {
        reads.subscribe(request, sink);
    }

    @Override
    public void credit(long subscriptionId, long bytes, long maxBytes, StreamSink sink) {
        parts.execution.stream().credit(subscriptionId, bytes, maxBytes, sink);
    }

    @Override
    public void unsubscribe(long subscriptionId, StreamSink sink) {
        parts.execution.stream().unsubscribe(subscriptionId, sink);
    }

    @Override
    public void unsubscribe(StreamSink sink) {
        parts.execution.stream().unsubscribe(sink);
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
            case SNAPSHOT -> parts.snapshots.progress();
            case MEMBER ->
                command.getMember().getAction() == MemberAction.ADD_MEMBER
                        ? parts.learners.of(command.getMember().getNode())
                        : CommandProgress.newBuilder()
                                .setActivity("waiting for the membership change to commit")
                                .setRemaining(0)
                                .build();
            case DEPLOY ->
                CommandProgress.newBuilder().setActivity("checking the jar").build();
            case TRY_VERSION -> parts.versions.trialProgress();
            case ACTIVATE -> parts.versions.activationProgress();
            default -> CommandProgress.newBuilder().setActivity("running").build();
        };
    }

    @Override
    public CompletableFuture<SnapshotTaken> snapshot() {
        return parts.snapshots.take().handle((taken, failure) -> {
            if (failure != null) {
                throw new RefusedException(RefusalReason.FAILED, "snapshot failed: " + failure.getMessage());
            }
            return SnapshotTaken.newBuilder()
                    .setIndex(taken.stored().index())
                    .setSequence(taken.sequence())
                    .setSizeBytes(taken.sizeBytes())
                    .setFile(taken.stored().file().toString())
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
        return CompletableFuture.supplyAsync(() -> parts.shadows.differences(parts.config.node()));
    }

    @Override
    public CompletableFuture<VersionHistory> history(HistoryRequest request) {
        return CompletableFuture.completedFuture(parts.versions.history(request));
    }

    @Override
    public CompletableFuture<VersionTried> tryVersion(int version, boolean keepStandby) {
        boolean isPending = parts.deployment.isShadowPending(version);
        return parts.versions
                .tryOut(version, parts.deployment.jarFor(version, keepStandby), keepStandby, parts.shadows)
                .thenApply(tried -> tried.toBuilder()
                        .addAllWarnings(parts.methods.warnings(version))
                        .build())
                .thenApply(tried -> isPending
                        ? tried.toBuilder()
                                .setTrouble("the shadow waits for a snapshot, or for the node to catch up")
                                .build()
                        : tried);
    }

    @Override
    public CompletableFuture<DeployReply> deploy(DeployRequest request, String sender) {
        return parts.deployment.onRequest(request, sender);
    }

    @Override
    public CompletableFuture<Activated> activate(int version, long jar) {
        if (jar != DeployedJars.CONFIGURED && !parts.features.supportsDeployedJars()) {
            return CompletableFuture.failedFuture(new RefusedException(
                    RefusalReason.FAILED,
                    "a member may run an earlier version of dsfm that cannot deploy: upgrade or remove it first"));
        }
        return parts.log.isLeaderReady()
                ? parts.peers.changes.withMembersFixed(
                        "version " + version, () -> parts.versions.activate(version, jar, parts.inputPath))
                : CompletableFuture.failedFuture(new RefusedException(refusal()));
    }

    @Override
    public CompletableFuture<Void> transfer(String node) {
        return parts.leadership.transfer(node);
    }

    @Override
    public CompletableFuture<String> skip(SkipRequest request) {
        return parts.join.isParticipating()
                ? parts.calls.skips.onRequest(request)
                : CompletableFuture.failedFuture(new RefusedException(
                        RefusalReason.FAILED, "this node has no data, so it does not know what it has released"));
    }

    @Override
    public void onStopNotice(StopNotice notice) {
        parts.stopNotices.onNotice(notice, System.nanoTime());
    }

    @Override
    public void permitBootstrap() {
        parts.join.permitBootstrap();
    }
}
