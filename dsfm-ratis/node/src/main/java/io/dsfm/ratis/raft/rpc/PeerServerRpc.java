package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.ElectionGuard;
import io.dsfm.ratis.raft.PeerWiring;
import io.dsfm.ratis.raft.log.SegmentLog;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis's server-to-server RPC over a {@link PeerNetwork}.
 *
 * <p>Threading: any thread. The methods of {@link org.apache.ratis.server.protocol.RaftServerProtocol} block until the
 * reply arrives, as Ratis expects.
 */
final class PeerServerRpc implements RaftServerRpc, RaftServerAsynchronousProtocol {

    private static final Logger LOG = LoggerFactory.getLogger(PeerServerRpc.class);
    private static final long RETRY_MILLIS = 15;
    /** How long to retry after a lost link: longer than a reconnect, much shorter than an election timeout. */
    private static final long RETRY_LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(45);

    /** Long enough for the configuration to show whether an appender was stopped because its follower was removed. */
    private static final long RESTART_MILLIS = 100;

    private final PeerRpcType type;
    private final RaftServer server;
    private final PeerWiring wiring;
    private final PeerNetwork network;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("peer-timer"));
    private final RequestAdapter adapter;
    private final Map<String, PipelinedLogAppender> appenders = new ConcurrentHashMap<>();
    private final ReadQuorum reads = new ReadQuorum(appenders::get);
    private final CommitPacer commits = new CommitPacer();
    private final ReplyExecutor executor = new ReplyExecutor();
    private final VoteTally tally = new VoteTally();
    /** Null until this node has had a follower. */
    private volatile @Nullable EarlyCommit earlyCommit;

    /** The term in which this leader has fallen silent, or -1. */
    private volatile long silentTerm = -1;

    PeerServerRpc(PeerRpcType type, RaftServer server, PeerWiring wiring) {
        this.type = type;
        this.server = server;
        this.wiring = wiring;
        this.network = wiring.network();
        wiring.delay().add(this::sendHeld);
        this.adapter = new RequestAdapter(server, wiring, timer, this::onLinkUp);
    }

    @Override
    public void start() throws IOException {
        for (RaftGroupId group : server.getGroupIds()) {
            RaftServer.Division division = server.getDivision(group);
            // On promotion, Ratis joins a listener's timer thread under the monitor that the thread may be waiting for.
            // A listener needs no timer, and Ratis starts a new one when it is promoted.
            if (division.getInfo().isListener()) {
                RatisState.stopTimer(division);
            }
            RatisState.setExecutor(division, executor);
            Runnable report = () -> RatisState.updateCommit(division);
            SegmentLog log = (SegmentLog) division.getRaftLog();
            log.setAfterFlush(() -> onFlushed(report));
            ElectionTimeouts timeouts =
                    new ElectionTimeouts(division.properties(), division.getInfo()::isCandidate, () -> lastTerm(log));
            RatisState.setTimeouts(division, timeouts);
            log.setVoteBackup(new VoteBackup(division, wiring.guard(), timeouts)::begin);
        }
        network.start(adapter);
    }

    private static long lastTerm(RaftLog log) {
        TermIndex last = log.getLastEntryTermIndex();
        return last == null ? 0 : last.getTerm();
    }

    @Override
    public void close() {
        network.close();
        adapter.close();
        timer.shutdownNow();
    }

    @Override
    public RpcType getRpcType() {
        return type;
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return network.address();
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        // The network gets its members through PeerNetwork.onMembers.
    }

    @Override
    public void handleException(RaftPeerId serverId, Exception e, boolean reconnect) {
        // The network reconnects automatically.
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return this;
    }

    /** Makes this the follower's current appender, which is notified when the link comes up. */
    void register(PipelinedLogAppender appender) {
        String node = appender.getFollowerId().toString();
        if (earlyCommit == null) {
            ScheduledExecutorService loop = timer(node);
            earlyCommit = new EarlyCommit(
                    appender.getServer(),
                    appenders::get,
                    (term, index) -> {
                        commits.onEarlyCommit(loop);
                        wiring.listener().onDurable(term, index);
                    },
                    loop);
        }
        PipelinedLogAppender before = appenders.put(node, appender);
        if (before != null && before.getLeaderState().equals(appender.getLeaderState())) {
            // Ratis forgets the match index when it restarts an appender. The follower would be sent everything again,
            // or be sent nothing and never count as caught up.
            long matched = before.getFollower().getMatchIndex();
            appender.getFollower().updateMatchIndex(matched);
            appender.getFollower().setNextIndex(matched + 1);
        }
    }

    /** Schedules a restart of a stopped appender, which happens if its follower is still a member. */
    void onStopped(PipelinedLogAppender appender) {
        try {
            timer.schedule(() -> restartForMember(appender), RESTART_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the node is shutting down
        }
    }

    private void restartForMember(PipelinedLogAppender appender) {
        RaftServer.Division division = appender.getServer();
        reads.onConfirmed(division); // the quorum is smaller if the follower was removed
        RaftPeerId follower = appender.getFollowerId();
        boolean isCurrent = appender.equals(appenders.get(follower.toString()));
        // Wait for link-up to restart a disconnected follower's appender. Otherwise Ratis would wait for that follower
        // whenever a node is added.
        if (appender.isInNewest(division.getRaftConf())
                && !appender.isRunning()
                && network.isConnected(follower.toString())
                && division.getInfo().isLeader()
                && isCurrent) {
            LOG.info("restarting the stopped log appender of a member: node={}", follower);
            appender.getLeaderState().restart(appender);
        }
    }

    private void onLinkUp(String node) {
        PipelinedLogAppender appender = appenders.get(node);
        if (appender != null && appender.isRunning()) {
            appender.onReady();
        } else if (appender != null) {
            onStopped(appender);
        }
    }

    private void sendHeld() {
        appenders.values().forEach(PipelinedLogAppender::onReady);
    }

    /** See {@link ReadQuorum#confirm}. */
    CompletableFuture<Void> confirmLeadership(RaftServer.Division division) {
        CompletableFuture<Void> confirmed = reads.begin(division);
        if (!confirmed.isDone()) {
            sendHeld();
        }
        return confirmed;
    }

    ReadQuorum reads() {
        return reads;
    }

    @Override
    public void notifyNotLeader(RaftGroupId group) {
        reads.onNotLeader();
    }

    /**
     * Aborts the start of a leadership that this node has not won, before it appends anything. Ratis has already changed
     * the role and still holds its lock, so the node steps down inline.
     */
    void requireElected(RaftServer.Division division) {
        long term = division.getInfo().getCurrentTerm();
        if (!tally.hasWon(division.getId(), term, division.getRaftConf())) {
            String what = "this node was about to lead without a quorum of votes: term=" + term;
            IllegalStateException failure = new IllegalStateException(what);
            LOG.warn("{}, stepping down", what);
            try {
                RatisState.stepDown(division, term + 1);
            } catch (IOException | RuntimeException e) {
                failure.addSuppressed(e);
            }
            if (division.getInfo().isLeader()) {
                wiring.listener().onFailed(what + "; restart it, its data is intact", failure);
            }
            throw failure;
        }
    }

    /** The last entry that a follower has confirmed in this term. */
    long matchIndex(RaftPeerId follower, long term) {
        PipelinedLogAppender appender = appenders.get(follower.toString());
        return appender != null && appender.term() == term ? appender.matchIndex() : RaftLog.INVALID_LOG_INDEX;
    }

    PeerWiring wiring() {
        return wiring;
    }

    /** Schedules delayed sends to the node, on the thread that would write them if possible. Tasks must not block. */
    ScheduledExecutorService timer(String node) {
        return network.eventLoop(node).orElse(timer);
    }

    /**
     * A follower's match index has advanced.
     *
     * @param report tells Ratis
     */
    void onMatched(Runnable report, boolean isCurrentTerm) {
        commits.report(report);
        if (isCurrentTerm) {
            Objects.requireNonNull(earlyCommit).onMatched();
        }
    }

    /** This node's log worker has changed the flush index. */
    private void onFlushed(Runnable report) {
        executor.onFlushed();
        commits.report(report);
        EarlyCommit check = earlyCommit;
        if (check != null) {
            check.onFlushed();
        }
    }

    /** Steps down asynchronously because a member is in a later term. */
    void stepDown(RaftServer.Division leader, long term) {
        adapter.stepDown(leader, term);
    }

    void fallSilent(long term) {
        silentTerm = term;
    }

    /** Whether the leader of {@code term} can send to the node. */
    boolean isConnected(String node, long term) {
        return term != silentTerm && network.isConnected(node);
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        RaftRpcRequestProto call = request.getServerRequest();
        if (!wiring.gate().isOpen()) {
            throw new PeerException("not campaigning: this node has no data yet or is shutting down");
        }

        if (!request.getPreVote()) {
            wiring.guard()
                    .onVoted(request.getCandidateTerm(), call.getRequestorId().toStringUtf8());
        }
        RequestVoteRequestProto extended =
                ExtraFields.withAppliedIndex(request, wiring.guard().appliedIndex());
        RaftPeerId voter = RaftPeerId.valueOf(call.getReplyId());
        if (!isElector(voter, call)) {
            return Ballot.reply(request, true).build();
        }
        RequestVoteReplyProto reply =
                awaitWithRetry(() -> ask(PeerMessage.REQUEST_VOTE, call, extended, RequestVoteReplyProto.parser()));
        if (reply.getServerReply().getSuccess() && !request.getPreVote()) {
            tally.onGranted(voter, request.getCandidateTerm());
        }
        if (reply.getShouldShutdown()) {
            wiring.guard().onRemoved();
        }
        long refusedAt = ExtraFields.refusedAt(reply);
        if (refusedAt != ElectionGuard.GRANTED) {
            wiring.guard().onRefused(target(call), refusedAt);
        }
        return reply;
    }

    /** False for the node that is being promoted or removed. Ratis would require its vote; see {@link VoterChange}. */
    private boolean isElector(RaftPeerId voter, RaftRpcRequestProto call) throws IOException {
        RaftConfiguration members = server.getDivision(ProtoUtils.toRaftGroupId(call.getRaftGroupId()))
                .getRaftConf();
        return !VoterChange.lists(members.getAllPeers(), voter)
                || VoterChange.lists(VoterChange.electors(members), voter);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request) {
        return ask(PeerMessage.APPEND_ENTRIES, request.getServerRequest(), request, AppendEntriesReplyProto.parser());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return await(appendEntriesAsync(request));
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return await(installSnapshotAsync(request));
    }

    /** Sends a snapshot chunk without waiting. Chunks arrive in order if the network preserves order. */
    CompletableFuture<InstallSnapshotReplyProto> installSnapshotAsync(InstallSnapshotRequestProto request) {
        return ask(
                PeerMessage.INSTALL_SNAPSHOT, request.getServerRequest(), request, InstallSnapshotReplyProto.parser());
    }

    /**
     * Reports failure in the reply and never throws. Ratis calls this while starting a leadership transfer; after an
     * exception it would reject all requests for the rest of its term.
     */
    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request) {
        RaftRpcRequestProto to = request.getServerRequest();
        try {
            return awaitWithRetry(
                    () -> ask(PeerMessage.START_LEADER_ELECTION, to, request, StartLeaderElectionReplyProto.parser()));
        } catch (IOException e) {
            LOG.info("could not ask a node to start an election: node={}, {}", target(to), e.getMessage());
            return StartLeaderElectionReplyProto.newBuilder()
                    .setServerReply(Ballot.header(to, false))
                    .build();
        }
    }

    @Override
    public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request) {
        return ask(PeerMessage.READ_INDEX, request.getServerRequest(), request, ReadIndexReplyProto.parser());
    }

    private <T> CompletableFuture<T> ask(
            PeerMessage message, RaftRpcRequestProto to, MessageLite request, Parser<T> replyParser) {
        String node = target(to);
        ProtobufBody body = new ProtobufBody(request);
        CompletableFuture<byte[]> answer = message == PeerMessage.REQUEST_VOTE
                ? network.askUrgently(node, message, body)
                : network.ask(node, message, body);
        return answer.thenApply(reply -> parse(node, message, reply, replyParser));
    }

    /** Parses a node's reply; throws {@link IllegalStateException} if it is malformed. */
    private static <T> T parse(String node, PeerMessage message, byte[] reply, Parser<T> parser) {
        try {
            return parser.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("malformed Raft reply: node=" + node + ", message=" + message, e);
        }
    }

    private static String target(RaftRpcRequestProto request) {
        return request.getReplyId().toStringUtf8();
    }

    /**
     * Sends a request and retries it if the link is lost. Ratis sends these requests only once, and a failed election
     * or leadership transfer costs a full timeout, whereas a reconnect takes milliseconds. The requests are idempotent.
     */
    private static <T> T awaitWithRetry(Supplier<CompletableFuture<T>> request) throws IOException {
        try {
            return await(request.get());
        } catch (PeerException e) {
            if (!e.isLinkLost()) {
                throw e;
            }
            LOG.debug("retrying: {}", e.toString());
        }
        long startNanos = System.nanoTime();
        while (true) {
            try {
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
                return await(request.get());
            } catch (PeerException e) {
                if (System.nanoTime() - startNanos > RETRY_LIMIT_NANOS) {
                    throw e;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting to retry a request");
            }
        }
    }

    /** Blocks until the reply arrives. Only for Ratis threads that may block. */
    static <T> T await(CompletableFuture<T> answer) throws IOException {
        try {
            return answer.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for another node");
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            throw cause instanceof IOException io ? io : new IOException(cause);
        }
    }
}
