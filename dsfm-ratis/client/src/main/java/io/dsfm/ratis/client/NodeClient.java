package io.dsfm.ratis.client;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Activate;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.BootstrapRequest;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.DeployReply;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Differences;
import io.dsfm.ratis.proto.DifferencesRequest;
import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.DisputeRequest;
import io.dsfm.ratis.proto.GoodbyeReason;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.InputsRequest;
import io.dsfm.ratis.proto.LoggedInputs;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Query;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SnapshotRequest;
import io.dsfm.ratis.proto.SnapshotTaken;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.StatusRequest;
import io.dsfm.ratis.proto.StopNotice;
import io.dsfm.ratis.proto.TransferRequest;
import io.dsfm.ratis.proto.TryVersion;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.wire.ReleasedTexts;
import io.dsfm.ratis.wire.Transport;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An administrative client for one node, leader or not: status, snapshots, backups, leadership transfer, membership and
 * version changes.
 *
 * <p>Threading: thread-safe. Futures complete on the client's I/O thread.
 *
 * <p>Failure: a future fails with {@link RefusedException} if the node refused the request or was unreachable, and with
 * {@link IndeterminateException} on a timeout or a lost connection. Nothing is retried. A command that
 * fails after it has begun, such as a membership change whose leader is deposed, is reported as refused too, although
 * the next leader may complete it. Check the status before you repeat it.
 */
public final class NodeClient implements AutoCloseable {

    private static final long CLOSE_MILLIS = 1_000;

    private final HostPort address;
    private final Route route;
    private final Routes routes;
    private final @Nullable ClientTls tls;
    private final @Nullable ClientToken token;
    private final Duration timeout;
    private final Transport transport;
    private final EventLoopGroup eventLoops;
    private final EventLoop eventLoop;
    private final CompletableFuture<Welcome> welcomed = new CompletableFuture<>();
    /** Requests in flight, by correlation id. Confined to the event loop, like the fields below. */
    private final Map<Long, CompletableFuture<NodeFrame>> inFlight = new HashMap<>();

    private final Map<Long, Future<?>> timeouts = new HashMap<>();
    private volatile @Nullable Predicate<CommandProgress> progressListener;
    private volatile @Nullable NodeLink link;
    private long lastCorrelationId;

    NodeClient(
            Transport transport,
            Route route,
            Routes routes,
            @Nullable ClientTls tls,
            @Nullable ClientToken token,
            Duration timeout) {
        this.transport = transport;
        eventLoops = transport.eventLoops(1, "dsfm-node-client");
        eventLoop = eventLoops.next();
        this.tls = tls;
        this.token = token;
        this.route = route;
        this.routes = routes;
        this.address = route.address();
        this.timeout = timeout;
    }

    /** Like {@link #connect(HostPort, String, ClientTls, Duration)}, without TLS. */
    public static NodeClient connect(HostPort address, String group, Duration timeout) {
        return connect(address, group, null, timeout);
    }

    /**
     * Connects to a node and waits for the handshake to complete.
     *
     * @param group the expected group name; empty accepts any group
     * @param tls the TLS settings; null for a group without TLS
     * @param timeout the timeout for connecting and for each request
     * @throws RefusedException if the node is unreachable or rejects the client
     */
    public static NodeClient connect(HostPort address, String group, @Nullable ClientTls tls, Duration timeout) {
        return new NodeConnector(List.of(), group, tls).connect(address, timeout);
    }

    /** Connects and waits for the handshake. Returns null on success, or else closes this client and returns the reason.
     *
     * @param hasAlternative whether to give up after half the time, unless the node itself has accepted the connection
     */
    @Nullable
    RefusedException tryOpen(String group, Duration wait, boolean hasAlternative) {
        eventLoop.execute(() -> link = new NodeLink(
                transport, eventLoop, route, routes, group, tls, token, new Listener(), ClientClock.nanos()));
        if (hasAlternative) {
            eventLoop.schedule(this::abandonSlowRoute, wait.toNanos() / 2, TimeUnit.NANOSECONDS);
        }
        eventLoop.scheduleWithFixedDelay(this::ping, NodeLink.PING_NANOS, NodeLink.PING_NANOS, TimeUnit.NANOSECONDS);
        try {
            welcomed.orTimeout(wait.toNanos(), TimeUnit.NANOSECONDS).join();
            return null;
        } catch (CompletionException e) {
            close();
            return e.getCause() instanceof RefusedException refused ? refused : handshakeTimeout();
        }
    }

    /** Returns the node's handshake message, which describes the node and its group. */
    public Welcome welcome() {
        return welcomed.join();
    }

    /**
     * Asks the node to report the progress of later snapshots, membership changes and version changes. Older nodes
     * report nothing.
     *
     * @param listener called on the client's I/O thread; returns true to restart the request's timeout
     * @return this client
     */
    public NodeClient onProgress(Predicate<CommandProgress> listener) {
        progressListener = listener;
        return this;
    }

    /** Fetches the node's status. */
    public CompletableFuture<Status> status() {
        return status(false);
    }

    /** Fetches the status without digests and metrics. Cheap enough to poll several times per second. */
    public CompletableFuture<Status> glance() {
        return status(true);
    }

    private CompletableFuture<Status> status(boolean isBrief) {
        return ask(id -> ClientFrame.newBuilder()
                        .setStatus(
                                StatusRequest.newBuilder().setCorrelationId(id).setBrief(isBrief)))
                .thenApply(NodeFrame::getStatus);
    }

    /**
     * Queries this node's state machine. A learner or observer answers from its local state and reports a staleness
     * bound. The leader answers too; voting followers refuse.
     */
    public CompletableFuture<DatedAnswer> query(byte[] query) {
        return ask(id -> ClientFrame.newBuilder()
                        .setQuery(Query.newBuilder()
                                .setCorrelationId(id)
                                .setQuery(ByteString.copyFrom(query))
                                .setHere(true)))
                .thenApply(frame -> new DatedAnswer(
                        frame.getAnswer().getAnswer().toByteArray(),
                        Duration.ofNanos(frame.getAnswer().getAgeNanos())));
    }

    /** Reads a page of requests from the committed log. The node's {@link #welcome} must say that it can. */
    public CompletableFuture<LoggedInputs> inputs(long fromIndex) {
        var request = InputsRequest.newBuilder().setFromIndex(fromIndex);
        return ask(id -> ClientFrame.newBuilder().setInputs(request.setCorrelationId(id)))
                .thenApply(NodeFrame::getInputs);
    }

    /** Reads a page of the calls between groups that the node's restore has found in its backup. The first offset is 0. */
    public CompletableFuture<LoggedInputs> restoredCalls(long offset) {
        var request = InputsRequest.newBuilder().setFromIndex(Long.MAX_VALUE).setRestoredOffset(offset);
        return ask(id -> ClientFrame.newBuilder().setInputs(request.setCorrelationId(id)))
                .thenApply(NodeFrame::getInputs);
    }

    /** Makes the node take a portable snapshot, and compact its log. */
    public CompletableFuture<SnapshotTaken> snapshot() {
        return snapshot(false);
    }

    /** Makes the node take a snapshot. If {@code mayBeLocal}, a node that takes local snapshots takes only one of those. */
    public CompletableFuture<SnapshotTaken> snapshot(boolean mayBeLocal) {
        return ask(id -> ClientFrame.newBuilder()
                        .setSnapshot(SnapshotRequest.newBuilder()
                                .setCorrelationId(id)
                                .setMayBeLocal(mayBeLocal)))
                .thenApply(NodeFrame::getSnapshotTaken);
    }

    /**
     * Starts a backup of the node's data and fetches its first piece.
     *
     * @param throughIndex the log index that the backup must reach
     * @param fromOldest whether to start at the oldest retained data instead of the newest snapshot
     */
    public CompletableFuture<BackupPiece> backup(long throughIndex, boolean fromOldest) {
        return backup(BackupRequest.newBuilder()
                .setThroughIndex(throughIndex)
                .setFromOldest(fromOldest)
                .setWithJars(true));
    }

    /** Fetches the next piece of a backup, given the most recent one. */
    public CompletableFuture<BackupPiece> backup(BackupPiece before) {
        return backup(BackupRequest.newBuilder().setBackupId(before.getBackupId()));
    }

    /** Internal: sends a backup request as it is. */
    public CompletableFuture<BackupPiece> backup(BackupRequest.Builder request) {
        return ask(id -> ClientFrame.newBuilder().setBackup(request.setCorrelationId(id)))
                .thenApply(NodeFrame::getBackupPiece);
    }

    /** Fetches the differences that this node's shadows have found. */
    public CompletableFuture<Differences> differences() {
        return ask(id -> ClientFrame.newBuilder()
                        .setDifferences(DifferencesRequest.newBuilder().setCorrelationId(id)))
                .thenApply(NodeFrame::getDifferences);
    }

    /** Asks which application version executed which entries. The node's {@link #welcome} must say that it can tell. */
    public CompletableFuture<VersionHistory> history(HistoryRequest request) {
        return ask(id -> ClientFrame.newBuilder().setHistory(request.toBuilder().setCorrelationId(id)))
                .thenApply(NodeFrame::getHistory);
    }

    /** Checks whether this node could switch to another application version, by trying it on a copy of its state. */
    public CompletableFuture<VersionTried> tryVersion(int version) {
        return tryVersion(version, false);
    }

    /**
     * Like {@link #tryVersion(int)}.
     *
     * @param keepStandby whether a copy that runs on the new build stays for a while, so that an activation can switch
     *     to it without a pause
     */
    public CompletableFuture<VersionTried> tryVersion(int version, boolean keepStandby) {
        return ask(id -> ClientFrame.newBuilder()
                        .setTryVersion(TryVersion.newBuilder()
                                .setCorrelationId(id)
                                .setVersion(version)
                                .setKeepStandby(keepStandby)))
                .thenApply(NodeFrame::getVersionTried);
    }

    /** Switches the group to another application version. This node must be the leader. */
    public CompletableFuture<Activated> activate(int version) {
        return activate(version, 0);
    }

    /** Like {@link #activate(int)}, with the deployed jar that {@link #tryVersion} has reported. */
    public CompletableFuture<Activated> activate(int version, long jar) {
        return ask(id -> ClientFrame.newBuilder()
                        .setActivate(Activate.newBuilder()
                                .setCorrelationId(id)
                                .setVersion(version)
                                .setJar(jar)))
                .thenApply(NodeFrame::getActivated);
    }

    /** Carries out one step of {@code dsfm deploy} on this node, whose {@link #welcome} must say that it can. */
    public CompletableFuture<DeployReply> deploy(DeployRequest request) {
        return ask(id -> ClientFrame.newBuilder().setDeploy(request.toBuilder().setCorrelationId(id)))
                .thenApply(NodeFrame::getDeployReply);
    }

    /** Transfers leadership, and completes when {@code node} leads. This node must be the leader. */
    public CompletableFuture<Void> transfer(String node) {
        return ask(id -> ClientFrame.newBuilder()
                        .setTransfer(TransferRequest.newBuilder()
                                .setCorrelationId(id)
                                .setNode(node)))
                .thenApply(transferred -> null);
    }

    /**
     * Changes the group's membership, and completes when the change is done. This node must be the leader.
     *
     * @param request the change; its correlation id is set by this method
     */
    public CompletableFuture<Void> changeMember(MemberRequest request) {
        return ask(id -> ClientFrame.newBuilder().setMember(request.toBuilder().setCorrelationId(id)))
                .thenApply(changed -> null);
    }

    /**
     * Permits this node to bootstrap the group during the next few seconds, if all voters are empty. Requires a node whose
     * status has the {@code ready} field.
     */
    public CompletableFuture<Void> permitBootstrap() {
        return ask(id -> ClientFrame.newBuilder()
                        .setBootstrap(BootstrapRequest.newBuilder().setCorrelationId(id)))
                .thenApply(noted -> null);
    }

    /**
     * Announces that this node is about to be stopped, or cancels the announcement. Requires a node whose status has the
     * {@code ready} field.
     *
     * @param notice its correlation id is set by this method
     */
    public CompletableFuture<Void> announceStop(StopNotice notice) {
        return ask(id -> ClientFrame.newBuilder()
                        .setStopNotice(notice.toBuilder().setCorrelationId(id)))
                .thenApply(noted -> null);
    }

    /**
     * Carries out one step of {@code dsfm skip} on this node. The protocol says when each step is allowed.
     *
     * @param request its correlation id is set by this method
     * @return why the input must not be skipped, or an empty string
     */
    public CompletableFuture<String> skip(SkipRequest request) {
        return ask(id -> ClientFrame.newBuilder().setSkip(request.toBuilder().setCorrelationId(id)))
                .thenApply(frame -> frame.getSkipReply().getObjection());
    }

    /** Returns what the node knows about a dispute, with the input and the outputs at {@code sequence} as text unless that is 0. */
    public CompletableFuture<DisputeReport> dispute(long sequence) {
        return ask(id -> ClientFrame.newBuilder()
                        .setDispute(
                                DisputeRequest.newBuilder().setCorrelationId(id).setSequence(sequence)))
                .thenApply(NodeFrame::getDispute);
    }

    /** Ends a dispute, as {@code dsfm dispute} does, and returns the index of the committed decision. */
    public CompletableFuture<Long> decide(DecideRequest request) {
        return ask(id -> ClientFrame.newBuilder().setDecide(request.toBuilder().setCorrelationId(id)))
                .thenApply(frame -> frame.getDecided().getIndex());
    }

    /** Closes the connection. Unanswered requests fail with {@link IndeterminateException}. */
    @Override
    public void close() {
        try {
            eventLoop.execute(() -> {
                if (link != null) {
                    link.close("client is closed");
                }
            });
        } catch (RejectedExecutionException e) {
            return;
        }
        var terminated = eventLoops.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        if (!eventLoop.inEventLoop()) {
            terminated.awaitUninterruptibly(CLOSE_MILLIS);
        }
    }

    /** Whether the socket was ever connected. */
    boolean wasConnected() {
        NodeLink opened = link;
        return opened != null && opened.wasConnected();
    }

    /** Whether {@link #tryOpen} has failed because of the token. */
    boolean isTokenRefused() {
        NodeLink opened = link;
        return opened != null && opened.isTokenRefused();
    }

    /** Whether {@link #tryOpen} has failed because the node that was asked for a tunnel cannot reach the member. */
    boolean isMemberUnreachable() {
        NodeLink opened = link;
        return opened != null && ReleasedTexts.isMemberUnreachable(opened.goodbye());
    }

    private RefusedException handshakeTimeout() {
        return FailureCode.TIMED_OUT.mark(
                new RefusedException("handshake timed out: timeoutMillis=" + timeout.toMillis()));
    }

    private void abandonSlowRoute() {
        NodeLink opened = link;
        boolean isOpening = opened != null && opened.welcome() == null;
        if (isOpening && (route.isTunnel() || !opened.wasConnected())) {
            if (opened.wasConnected()) {
                welcomed.completeExceptionally(handshakeTimeout());
            }
            opened.close("cannot connect: timed out");
        }
    }

    /** Keeps the connection alive during requests that take minutes, such as adding a member with a large state. */
    private void ping() {
        if (link != null && link.isOpen()) {
            link.ping(ClientClock.nanos());
        }
    }

    private CompletableFuture<NodeFrame> ask(LongFunction<ClientFrame.Builder> question) {
        CompletableFuture<NodeFrame> answer = new CompletableFuture<>();
        try {
            eventLoop.execute(() -> send(question, answer));
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(
                    new RefusedException(RefusedException.Reason.CLOSED, "client is closed: address=" + address));
        }
        return answer;
    }

    private void send(LongFunction<ClientFrame.Builder> question, CompletableFuture<NodeFrame> answer) {
        NodeLink open = link;
        if (open == null || !open.isOpen()) {
            answer.completeExceptionally(new RefusedException("connection lost: address=" + address));
            return;
        }
        long id = ++lastCorrelationId;
        inFlight.put(id, answer);
        open.sendAndFlush(question.apply(id).setReportProgress(progressListener != null));
        if (!answer.isDone()) {
            restartTimeout(id);
            answer.whenComplete((frame, failure) -> cancel(timeouts.remove(id)));
        }
    }

    private void restartTimeout(long id) {
        cancel(timeouts.put(id, eventLoop.schedule(() -> onTimeout(id), timeout.toNanos(), TimeUnit.NANOSECONDS)));
    }

    private static void cancel(@Nullable Future<?> overdue) {
        if (overdue != null) {
            overdue.cancel(false);
        }
    }

    private void onTimeout(long id) {
        CompletableFuture<NodeFrame> answer = inFlight.remove(id);
        if (answer != null) {
            answer.completeExceptionally(FailureCode.TIMED_OUT.mark(new IndeterminateException(
                    "request timed out: address=" + address + ", timeoutMillis=" + timeout.toMillis())));
        }
    }

    private final class Listener implements NodeLink.Listener {

        @Override
        public void onFrame(NodeLink from, NodeFrame frame) {
            switch (frame.getKindCase()) {
                case WELCOME -> welcomed.complete(frame.getWelcome());
                case ANSWER -> complete(frame.getAnswer().getCorrelationId(), frame);
                case INPUTS -> complete(frame.getInputs().getCorrelationId(), frame);
                case STATUS -> complete(frame.getStatus().getCorrelationId(), frame);
                case SNAPSHOT_TAKEN -> complete(frame.getSnapshotTaken().getCorrelationId(), frame);
                case BACKUP_PIECE -> complete(frame.getBackupPiece().getCorrelationId(), frame);
                case DIFFERENCES -> complete(frame.getDifferences().getCorrelationId(), frame);
                case HISTORY -> complete(frame.getHistory().getCorrelationId(), frame);
                case VERSION_TRIED -> complete(frame.getVersionTried().getCorrelationId(), frame);
                case ACTIVATED -> complete(frame.getActivated().getCorrelationId(), frame);
                case DEPLOY_REPLY -> complete(frame.getDeployReply().getCorrelationId(), frame);
                case TRANSFERRED -> complete(frame.getTransferred().getCorrelationId(), frame);
                case MEMBER_CHANGED -> complete(frame.getMemberChanged().getCorrelationId(), frame);
                case COMMAND_PROGRESS -> onReport(frame.getCommandProgress());
                case DISPUTE -> complete(frame.getDispute().getCorrelationId(), frame);
                case DECIDED -> complete(frame.getDecided().getCorrelationId(), frame);
                case SKIP_REPLY -> complete(frame.getSkipReply().getCorrelationId(), frame);
                case NOTED -> complete(frame.getNoted().getCorrelationId(), frame);
                case REFUSAL -> onRefusal(frame.getRefusal());
                case PONG -> {
                    if (frame.getPong().getReceiving()) {
                        onArriving(from);
                    }
                }
                default -> {
                    // not a response to a request
                }
            }
        }

        @Override
        public void onArriving(NodeLink from) {
            inFlight.keySet().forEach(NodeClient.this::restartTimeout);
        }

        @Override
        public void onClosed(NodeLink from, String reason) {
            String what = reason + ": address=" + address;
            FailureCode code = from.goodbye().getReason() == GoodbyeReason.WRONG_GROUP
                    ? FailureCode.WRONG_GROUP
                    : FailureCode.NONE;
            welcomed.completeExceptionally(code.mark(new RefusedException(reason)));
            inFlight.values().forEach(answer -> answer.completeExceptionally(new IndeterminateException(what)));
            inFlight.clear();
        }

        private void complete(long id, NodeFrame frame) {
            CompletableFuture<NodeFrame> answer = inFlight.remove(id);
            if (answer != null) {
                answer.complete(frame);
            }
        }

        private void onReport(CommandProgress progress) {
            Predicate<CommandProgress> listener = progressListener;
            if (listener != null && inFlight.containsKey(progress.getCorrelationId()) && listener.test(progress)) {
                restartTimeout(progress.getCorrelationId());
            }
        }

        private void onRefusal(Refusal refusal) {
            CompletableFuture<NodeFrame> answer = inFlight.remove(refusal.getCorrelationId());
            if (answer != null) {
                answer.completeExceptionally(Refusals.exception(
                        refusal,
                        "node refused: reason=" + refusal.getReason() + ", detail=" + refusal.getDetail() + ", leader="
                                + refusal.getLeader().getNode() + ", address=" + address));
            }
        }
    }
}
