package io.dsfm.ratis.node;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.Owner;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.gateway.NodeService;
import io.dsfm.ratis.gateway.OutcomeSink;
import io.dsfm.ratis.gateway.RefusedException;
import io.dsfm.ratis.gateway.Requests;
import io.dsfm.ratis.gateway.StreamSink;
import io.dsfm.ratis.gateway.SubmitReader;
import io.dsfm.ratis.node.backup.BackupSender;
import io.dsfm.ratis.node.election.Leadership;
import io.dsfm.ratis.node.input.InputPath;
import io.dsfm.ratis.node.join.JoinCoordinator;
import io.dsfm.ratis.node.membership.Members;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.SkipAgent;
import io.dsfm.ratis.node.results.StreamAgent;
import io.dsfm.ratis.node.snapshot.job.Snapshots;
import io.dsfm.ratis.node.upgrade.VersionChange;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.proto.Differences;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.OpenSession;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SnapshotTaken;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.StopNotice;
import io.dsfm.ratis.proto.StreamEndReason;
import io.dsfm.ratis.proto.StreamEnded;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.wire.WireProtocol;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Serves the clients' requests that arrive at the {@linkplain io.dsfm.ratis.gateway gateway}.
 *
 * <p>Threading: any thread; nothing blocks.
 */
final class NodeBackend implements NodeService {

    private final NodeConfig config;
    private final VersionChange versions;
    private final Members members;
    private final MemberDirectory directory;
    private final Raft log;
    private final InputPath inputPath;
    private final Execution execution;
    private final Snapshots snapshots;
    private final Leadership leadership;
    private final StatusReader statusReader;
    private final StreamAgent stream;
    private final PeerParts peers;
    private final LearnerProgress learners;
    private final BackupSender backups;
    private final Shadows shadows;
    private final LogCompatibility compatibility;
    private final KeySupport keySupport;
    private final JoinCoordinator join;
    private final StopNotices stopNotices;
    private final SkipAgent skips;
    private final OwnerCache owners = new OwnerCache();

    NodeBackend(NodeParts parts, StatusReader statusReader, BackupSender backups, LogCompatibility compatibility) {
        this.config = parts.config;
        this.versions = parts.versions;
        this.members = parts.members;
        this.directory =
                new MemberDirectory(config.network(), members::all, parts.surroundings.network()::clientAddresses);
        this.log = parts.log;
        this.inputPath = parts.inputPath;
        this.execution = parts.execution;
        this.snapshots = parts.snapshots;
        this.leadership = parts.leadership;
        this.stream = execution.stream();
        this.peers = parts.peers;
        this.learners = parts.learners;
        this.shadows = parts.shadows;
        this.statusReader = statusReader;
        this.backups = backups;
        this.compatibility = compatibility;
        this.keySupport = parts.keySupport;
        this.skips = parts.skips;
        this.join = parts.join;
        this.stopNotices = parts.stopNotices;
    }

    @Override
    public Welcome welcome() {
        return Welcome.newBuilder()
                .setProtocolVersion(WireProtocol.VERSION)
                .setGroup(config.group())
                .setGroupIdentity(join.groupIdText())
                .setNode(config.node())
                .setApplication(config.application())
                .setSpecificationVersion(versions.version())
                .setMaxFrameBytes(WireProtocol.clientFrameBytes(config.limits().inputBytes()))
                .setMaxInputBytes(config.limits().inputBytes())
                .setSupportsKeys(true)
                .setSupportsHistory(true)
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
        return leadership.leader();
    }

    @Override
    public int submit(Requests requests, OutcomeSink sink) {
        if (!leadership.acceptsRequests()) {
            return 0;
        }
        int taken = inputPath.offer(requests, acceptable(requests), sender(sink), sink);
        inputPath.drain();
        return taken;
    }

    /** Returns the number of requests before the first that this leader cannot serve at the moment. */
    private int acceptable(Requests requests) {
        boolean acceptsKeys = !requests.hasKeys() || keySupport.isSupported();
        if (acceptsKeys && leadership.accepts(ReleaseLevel.LOCAL)) { // then it accepts every level
            return requests.size();
        }
        int count = 0;
        SubmitReader request = requests.rewind();
        while (request.next() && leadership.accepts(InputPath.level(request)) && (acceptsKeys || !request.hasKey())) {
            count++;
        }
        return count;
    }

    @Override
    public @Nullable String whyNoKeys() {
        return log.isLeaderReady() ? keySupport.refusal() : null;
    }

    /** The connection's sender as recorded in the log; omitted until every member can read it. */
    private Owner sender(OutcomeSink sink) {
        Owner sender = owners.of(sink.clientName());
        return sender.isNone() || compatibility.supportsOwners() ? sender : Owner.NONE;
    }

    @Override
    public Refusal refusal() {
        return leadership.refusal();
    }

    @Override
    public @Nullable Refusal openSession(OpenSession request, OutcomeSink sink) {
        if (!leadership.acceptsRequests()) {
            return refusal();
        }
        if (!owners.of(sink.clientName()).isNone() && compatibility.isOwnerSupportPending()) {
            // The client id would have no owner. The client retries, and the leader appends the first entry unprompted.
            return Refusal.newBuilder()
                    .setReason(RefusalReason.BUSY)
                    .setDetail("the group is new, and its first entry is not committed yet")
                    .setLeader(leader())
                    .build();
        }
        execution
                .release()
                .attachOpening(request.getClientId(), request.getCorrelationId(), owners.of(sink.clientName()), sink);
        Input.OpenSession open = new Input.OpenSession(request.getClientId(), request.getCorrelationId(), sender(sink));
        if (!inputPath.offer(open, sink)) {
            return refusal();
        }
        inputPath.signal();
        return null;
    }

    @Override
    public void attach(long clientId, long sessionId, OutcomeSink sink) {
        execution.release().attach(clientId, sessionId, owners.of(sink.clientName()), sink);
    }

    @Override
    public void detach(long[] clientIds, OutcomeSink sink) {
        execution.release().detach(clientIds, sink);
    }

    @Override
    public void keepAlive(long clientId, long sessionId, OutcomeSink sink) {
        offer(new Input.KeepAlive(clientId, sessionId, sender(sink)));
    }

    @Override
    public void closeSession(long clientId, long sessionId, OutcomeSink sink) {
        // If a member cannot read this input, let the session time out, so that all nodes keep the same sessions.
        if (compatibility.supportsSessionClose()) {
            offer(new Input.CloseSession(clientId, sessionId, sender(sink)));
        }
    }

    private void offer(Input input) {
        if (log.isLeaderReady()) {
            inputPath.offer(input, null);
            inputPath.signal();
        }
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query) {
        if (!log.isLeader() || peers.rivals.refusal() != null) {
            // Only the leader answers, since a follower may lag behind the released results.
            return CompletableFuture.failedFuture(new RefusedException(refusal()));
        }
        return log.query(query).exceptionally(failure -> {
            throw new CompletionException(leadership.explain("the query was not answered", failure));
        });
    }

    @Override
    public CompletableFuture<DatedAnswer> queryHere(byte[] query) {
        if (!members.list().isObserver(config.node()) || peers.rivals.refusal() != null) {
            return NodeService.super.queryHere(query);
        }
        Long asOfNanos = peers.staleness.asOfNanos(); // read first, so that the queried state is at least this fresh
        if (asOfNanos == null) {
            return CompletableFuture.failedFuture(new RefusedException(Refusal.newBuilder()
                    .setReason(RefusalReason.BUSY)
                    .setDetail("this node has not heard from a leader yet, so the age of its state is unknown")
                    .setLeader(leader())
                    .build()));
        }
        return execution
                .release()
                .queryHere(query)
                .thenApply(answer -> new DatedAnswer(answer, System.nanoTime() - asOfNanos));
    }

    @Override
    public void subscribe(Subscribe request, StreamSink sink) {
        if (execution.isRestoring()) {
            stream.redirect(request, sink, "this node is restoring its state");
        } else {
            String refusal = peers.rivals.refusal();
            if (refusal == null) {
                stream.subscribe(request, sink);
                return;
            }
            sink.onEnded(StreamEnded.newBuilder()
                    .setSubscriptionId(request.getSubscriptionId())
                    .setReason(
                            StreamEndReason
                                    .STREAM_TOO_MANY) // with this reason, clients of every version try another node
                    .setResumeSequence(request.getFromSequence())
                    .setDetail(refusal)
                    .build());
        }
    }

    @Override
    public void credit(long subscriptionId, long bytes, long maxBytes, StreamSink sink) {
        stream.credit(subscriptionId, bytes, maxBytes, sink);
    }

    @Override
    public void unsubscribe(long subscriptionId, StreamSink sink) {
        stream.unsubscribe(subscriptionId, sink);
    }

    @Override
    public void unsubscribe(StreamSink sink) {
        stream.unsubscribe(sink);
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
                        ? learners.of(command.getMember().getNode())
                        : CommandProgress.newBuilder()
                                .setActivity("waiting for the membership change to commit")
                                .setRemaining(0)
                                .build();
            case TRY_VERSION -> versions.trialProgress();
            case ACTIVATE -> versions.activationProgress();
            default -> NodeService.super.progress(command);
        };
    }

    @Override
    public CompletableFuture<SnapshotTaken> snapshot() {
        return snapshots.take().handle((taken, failure) -> {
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
        if (!log.isLeaderReady()) {
            return CompletableFuture.failedFuture(new RefusedException(refusal()));
        }
        String node = request.getNode();
        return switch (request.getAction()) {
            case ADD_MEMBER -> add(request);
            case PROMOTE_MEMBER -> peers.changes.promote(node);
            case REMOVE_MEMBER -> peers.changes.remove(node);
            case SET_MEMBER -> move(request);
            default -> invalid("unknown membership change: action=" + request.getActionValue() + ", accepted: 1 to 4");
        };
    }

    private CompletableFuture<Void> add(MemberRequest request) {
        if (!NodeConfigReader.NAME.matcher(request.getNode()).matches()) {
            return invalid("invalid node id: '" + request.getNode() + "', accepted: " + NodeConfigReader.NAME);
        }
        try {
            return peers.changes.add(new Member(
                    request.getNode(),
                    advertised(request.getRaftAddress()),
                    advertised(request.getClientAddress()),
                    addressOf(request.getHttpAddress()),
                    request.getObserver() ? Role.OBSERVER : Role.VOTER));
        } catch (IllegalArgumentException e) {
            return invalid(String.valueOf(e.getMessage()));
        }
    }

    private CompletableFuture<Void> move(MemberRequest request) {
        try {
            HostPort raft = addressOf(request.getRaftAddress());
            HostPort client = addressOf(request.getClientAddress());
            HostPort http = addressOf(request.getHttpAddress());
            return peers.changes.move(
                    request.getNode(),
                    member -> new Member(
                            member.node(),
                            raft == null ? member.raftAddress() : raft,
                            client == null ? member.clientAddress() : client,
                            http == null ? member.httpAddress() : http,
                            member.role()));
        } catch (IllegalArgumentException e) {
            return invalid(String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable HostPort addressOf(String text) {
        return text.isEmpty() ? null : advertised(text);
    }

    private static HostPort advertised(String text) {
        HostPort address = HostPort.parse(text);
        if (address.isWildcard()) {
            throw new IllegalArgumentException(
                    "invalid address: '" + text + "', accepted: an address that others can connect to, not a wildcard");
        }
        return address;
    }

    private static CompletableFuture<Void> invalid(String detail) {
        return CompletableFuture.failedFuture(new RefusedException(RefusalReason.INVALID, detail));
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
        return CompletableFuture.supplyAsync(() -> shadows.differences(config.node()));
    }

    @Override
    public CompletableFuture<VersionHistory> history(HistoryRequest request) {
        return CompletableFuture.completedFuture(versions.history(request));
    }

    @Override
    public CompletableFuture<VersionTried> tryVersion(int version, boolean keepStandby) {
        return versions.tryOut(version, keepStandby, shadows);
    }

    @Override
    public CompletableFuture<Activated> activate(int version) {
        return log.isLeaderReady()
                ? peers.changes.withMembersFixed("version " + version, () -> versions.activate(version, inputPath))
                : CompletableFuture.failedFuture(new RefusedException(refusal()));
    }

    @Override
    public CompletableFuture<Void> transfer(String node) {
        return leadership.transfer(node);
    }

    @Override
    public CompletableFuture<String> skip(SkipRequest request) {
        return join.isParticipating()
                ? skips.onRequest(request)
                : CompletableFuture.failedFuture(new RefusedException(
                        RefusalReason.FAILED, "this node has no data, so it does not know what it has released"));
    }

    @Override
    public void onStopNotice(StopNotice notice) {
        stopNotices.onNotice(notice, System.nanoTime());
    }

    @Override
    public void permitBootstrap() {
        join.permitBootstrap();
    }
}
