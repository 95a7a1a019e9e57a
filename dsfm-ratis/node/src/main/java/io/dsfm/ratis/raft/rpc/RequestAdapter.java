package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerReceiver;
import io.dsfm.ratis.raft.ElectionGuard;
import io.dsfm.ratis.raft.GroupTime;
import io.dsfm.ratis.raft.PeerListener;
import io.dsfm.ratis.raft.PeerWiring;
import io.dsfm.ratis.raft.log.SegmentLog;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.Termination;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.Empty;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes other nodes' requests to this node's Ratis server. Vote requests go through the {@link ElectionGuard} first.
 *
 * <p>Threading: called on the network's threads, which append entries inline and in order. Anything that could block on
 * the disk, a lock or an election is offloaded to an executor.
 */
final class RequestAdapter implements PeerReceiver, AutoCloseable {

    /** The limit on offloaded appends, equal to a leader's in-flight limit. The leader resends any rejected. */
    private static final int OFFLOADED_MAX = FollowerWindow.IN_FLIGHT_MAX;

    /**
     * Appends are offloaded once this many entries wait for the disk, because the log blocks the caller if its
     * worker is far behind.
     */
    private static final int UNWRITTEN_MAX = PeerRpcType.UNFLUSHED_ENTRIES_MAX * 3 / 4;

    /** Above a leader's window. Each reconnect adds a request while the disk hangs. */
    private static final long OFFLOADED_BYTES_MAX = 32L << 20;

    /** Each vote request takes a thread, and keeps it while the disk hangs. */
    private static final int BALLOTS_MAX = 32;

    private final RaftServer server;
    private final PeerWiring wiring;
    private final PeerListener listener;
    private final Consumer<String> linkUps;
    private final SnapshotReceiver snapshotReceiver;
    private final DurableReplies durableReplies;
    private final ReplyBatcher replies;
    private final TruncationGuard truncationGuard;
    private final ExecutorService votes = Executors.newCachedThreadPool(Daemons.named("peer-votes"));
    /** Single-threaded to keep snapshot chunks in order. */
    private final ExecutorService snapshots = Executors.newSingleThreadExecutor(Daemons.named("peer-snapshots"));
    /** Single-threaded to keep entries in order. */
    private final ExecutorService appends = Executors.newSingleThreadExecutor(Daemons.named("peer-appends"));
    /** Appends queued or running on {@link #appends}. */
    private final AtomicInteger offloaded = new AtomicInteger();

    private final AtomicLong offloadedBytes = new AtomicLong();

    /** Unanswered vote requests. Each may hold Ratis's lock while the vote is written to disk. */
    private final AtomicInteger ballots = new AtomicInteger();
    /** Received entries that are in the log but not on disk yet. */
    private final AtomicInteger unwritten = new AtomicInteger();
    /** Unprocessed snapshot chunks. Each holds Ratis's lock while it is written to disk. */
    private final AtomicInteger chunks = new AtomicInteger();
    /** Admits one append or chunk at a time. Unlike the {@link DivisionLock}, it can be tried without blocking. */
    private final Lock logLock = new ReentrantLock();

    /** The server's only division, cached on first use. */
    private volatile RaftServer.@Nullable Division division;

    RequestAdapter(RaftServer server, PeerWiring wiring, ScheduledExecutorService timer, Consumer<String> linkUps) {
        this.server = server;
        this.wiring = wiring;
        this.listener = wiring.listener();
        this.linkUps = linkUps;
        this.truncationGuard = new TruncationGuard(wiring.releasedIndex());
        this.durableReplies = new DurableReplies(timer);
        this.replies = new ReplyBatcher(wiring.network()::replyTogether);
        this.snapshotReceiver = new SnapshotReceiver(this::installChunk, wiring.snapshots());
    }

    @Override
    public CompletableFuture<byte[]> onAsk(String from, PeerMessage message, byte[] body) {
        return onAsk(from, message, ByteBuffer.wrap(body));
    }

    /** Parsing copies each entry's data into an array of its own, so the log never retains {@code body}. */
    @Override
    public CompletableFuture<byte[]> onAsk(String from, PeerMessage message, ByteBuffer body) {
        try {
            return switch (message) {
                case APPEND_ENTRIES -> appendInOrder(from, AppendEntriesRequestProto.parseFrom(body));
                case REQUEST_VOTE -> {
                    RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(body);
                    yield voteLater(from, request);
                }
                case INSTALL_SNAPSHOT -> {
                    InstallSnapshotRequestProto request = InstallSnapshotRequestProto.parseFrom(body);
                    chunks.incrementAndGet();
                    yield call(snapshots, () -> install(from, request))
                            .whenComplete((reply, failure) -> chunks.decrementAndGet());
                }
                case START_LEADER_ELECTION -> {
                    StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.parseFrom(body);
                    if (!wiring.gate().isOpen()) {
                        throw unavailable();
                    }
                    yield call(votes, () -> server.startLeaderElection(request));
                }
                // Only the leader serves queries, so no node needs a read index. Answering would block this thread.
                case READ_INDEX -> CompletableFuture.failedFuture(new PeerException("unsupported request: " + message));
                case PROGRESS -> {
                    byte[] request = new byte[body.remaining()];
                    body.get(request);
                    yield listener.onRequest(from, request);
                }
            };
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(
                    new PeerException("malformed Raft message: message=" + message + ", from=" + from));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<byte[]> voteLater(String from, RequestVoteRequestProto request) {
        if (ballots.get() >= BALLOTS_MAX) {
            return CompletableFuture.failedFuture(
                    new PeerException("too many vote requests are waiting for the disk: requests=" + BALLOTS_MAX));
        }
        ballots.incrementAndGet();
        return call(votes, () -> {
            try {
                return vote(from, request);
            } finally {
                ballots.decrementAndGet();
            }
        });
    }

    /**
     * Appends entries in the order in which the leader sent them. When a candidate or leader hears from another leader,
     * Ratis blocks the append until the role has ended. An election waits for votes that this network thread would
     * deliver, so such an append is offloaded. The same applies while the disk is behind, a term or a vote is being
     * stored, or a snapshot is loading.
     *
     * <p>One leader's requests arrive in order on one network thread. While any offloaded append is pending, later ones
     * are offloaded too, which preserves that order.
     */
    private CompletableFuture<byte[]> appendInOrder(String from, AppendEntriesRequestProto request) throws IOException {

        if (offloaded.get() == 0 && !mayBlock(request) && logLock.tryLock()) {
            try {
                return append(from, request, false);
            } finally {
                logLock.unlock();
            }
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        if (offloaded.incrementAndGet() > OFFLOADED_MAX || offloadedBytes.get() > OFFLOADED_BYTES_MAX) {
            offloaded.decrementAndGet();
            answer.completeExceptionally(new PeerException(
                    "too many appends are waiting for an election or the disk: appends=" + offloaded.get()));
            return answer;
        }
        offloadedBytes.addAndGet(request.getSerializedSize());
        try {
            appends.execute(() -> appendOffloaded(from, request, answer));
        } catch (RejectedExecutionException e) {
            offloaded.decrementAndGet();
            answer.completeExceptionally(closing());
        }
        return answer;
    }

    private boolean mayBlock(AppendEntriesRequestProto request) throws IOException {
        RaftServer.Division own = division(request.getServerRequest());
        return !DivisionLock.isFollowing(own)
                || chunks.get() > 0
                || ballots.get() > 0
                || own.getRaftLog() instanceof SegmentLog log && log.mayBlock(request.getLeaderTerm())
                || unwritten.get() + request.getEntriesCount() > UNWRITTEN_MAX;
    }

    private RaftServer.Division division(RaftRpcRequestProto request) throws IOException {
        RaftServer.Division known = division;
        if (known == null) {
            known = server.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
            division = known;
        }
        return known;
    }

    /** Whether the sender is a stale leader. */
    private boolean isDeposed(long leaderTerm) {
        RaftServer.Division known = division;
        return known != null && leaderTerm < known.getInfo().getCurrentTerm();
    }

    private void appendOffloaded(String from, AppendEntriesRequestProto request, CompletableFuture<byte[]> answer) {
        CompletableFuture<byte[]> reply;
        logLock.lock();
        try {
            reply = append(from, request, true);
        } catch (IOException | RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        } catch (Error e) {
            reply = CompletableFuture.failedFuture(e);
            listener.onFailed("cannot serve requests from other nodes: " + e, e);
        } finally {
            logLock.unlock();
            offloadedBytes.addAndGet(-request.getSerializedSize());
            offloaded.decrementAndGet();
        }
        reply.whenComplete((bytes, failure) -> {
            if (failure == null) {
                answer.complete(bytes);
            } else {
                answer.completeExceptionally(failure);
            }
        });
    }

    private CompletableFuture<byte[]> append(String from, AppendEntriesRequestProto request, boolean isOffloaded)
            throws IOException {
        // Ratis also rejects appends while closing, but logs a stack trace.
        if (server.getLifeCycleState().isClosingOrClosed() || !wiring.gate().tryBegin()) {
            return CompletableFuture.failedFuture(unavailable());
        }
        long leaderNanos = ExtraFields.time(request);
        if (leaderNanos != GroupTime.UNKNOWN && !isDeposed(request.getLeaderTerm())) {
            wiring.time().follow(leaderNanos);
        }
        int entries = request.getEntriesCount();
        unwritten.addAndGet(entries);
        boolean isAppended = false;
        try {
            RaftServer.Division own = division(request.getServerRequest());
            requireCommittedKept(own, from, request);
            if (isOffloaded) {
                DivisionLock.stepDownFor(server, own, request.getServerRequest(), request.getLeaderTerm());
            }
            RaftLog log = own.getRaftLog();

            CompletableFuture<AppendEntriesReplyProto> answer = DivisionLock.append(server, own, request);
            CompletableFuture<AppendEntriesReplyProto> durable = answer.thenCompose(
                            given -> durableReplies.onReply(log, given))
                    .whenComplete((given, failure) -> unwritten.addAndGet(-entries));
            isAppended = true;
            CompletableFuture<byte[]> reply = entries == 0
                    ? durable.thenApply(MessageLite::toByteArray)
                    : replies.add(from, request.getEntries(entries - 1).getIndex(), log::getFlushIndex, durable);
            // The entries are now in the log, though perhaps not flushed.
            listener.onEntriesFrom(from, request.getLeaderTerm());
            return reply;
        } finally {
            if (!isAppended) {
                unwritten.addAndGet(-entries);
            }
            wiring.gate().end();
        }
    }

    private void requireCommittedKept(RaftServer.Division own, String leader, AppendEntriesRequestProto request)
            throws PeerException {
        EntryId truncated = truncationGuard.findTruncated(request.getEntriesList(), own.getRaftLog());
        if (truncated == null && request.hasPreviousLog()) {
            truncated = TruncationGuard.findContradictedSnapshot(request.getPreviousLog(), own);
        }
        // Conflicting entries from a deposed leader are harmless, because Ratis rejects them.
        if (truncated != null && request.getLeaderTerm() >= own.getInfo().getCurrentTerm()) {
            TermIndex theirs = request.getEntriesCount() > 0
                    ? TermIndex.valueOf(request.getEntries(0))
                    : TermIndex.valueOf(request.getPreviousLog());
            String message =
                    "the leader's log would overwrite committed entries, so this node stops and leaves its data"
                            + " unchanged; other nodes have lost their data or were restored from an old copy: leader="
                            + leader + ", entry=" + truncated + ", leader's entry=" + theirs.getTerm() + "/"
                            + theirs.getIndex();
            PeerException refused = new PeerException(message);
            listener.onFailed(message, refused);
            throw refused;
        }
    }

    private MessageLite install(String from, InstallSnapshotRequestProto request) throws IOException {
        if (!wiring.gate().tryBegin()) {
            throw unavailable();
        }
        try {
            return snapshotReceiver.take(from, request);
        } finally {

            wiring.gate().end();
        }
    }

    private InstallSnapshotReplyProto installChunk(InstallSnapshotRequestProto chunk) throws IOException {
        logLock.lock();
        try {
            return DivisionLock.install(server, division(chunk.getServerRequest()), chunk, truncationGuard, wiring);
        } finally {
            logLock.unlock();
        }
    }

    private static PeerException unavailable() {
        return new PeerException("this node has no data yet or is shutting down");
    }

    private static PeerException closing() {
        return new PeerException("this node is shutting down");
    }

    /**
     * Handles a vote request. A candidate that the guard rejects is presented to Ratis with an empty log, so that
     * Raft's rule rejects it but the term still advances. If this node's log is empty too, Ratis grants the vote. The
     * vote is then spent for that term, although the candidate receives a rejection.
     */
    private RequestVoteReplyProto vote(String from, RequestVoteRequestProto request) throws IOException {
        TermIndexProto last = request.getCandidateLastEntry();
        long refusedAt = wiring.guard().judge(from, ExtraFields.appliedIndex(request), last.getTerm(), last.getIndex());
        if (refusedAt == ElectionGuard.GRANTED) {
            RequestVoteReplyProto reply = Ballot.cast(server, request);
            if (reply.getServerReply().getSuccess() && !request.getPreVote()) {
                wiring.guard().onVoted(request.getCandidateTerm(), from);
            }
            // Pre-votes only: after a real vote, Ratis is in a new term and will not start an election.
            if (request.getPreVote() && isBefore(last, reply.getLastEntry())) {
                wiring.guard().onShorterLog(from);
            }
            // Ratis discards votes from nodes with an empty log, since they may have lost data. The guard already
            // covers that case, and discarding the vote would leave a group of two without a leader.
            return reply.getLastEntry().getTerm() == 0
                    ? reply.toBuilder().clearLastEntry().build()
                    : reply;
        }
        RequestVoteRequestProto lacking = request.toBuilder()
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(0).setIndex(0))
                .build();
        return ExtraFields.withRefusedAt(Ballot.cast(server, lacking), refusedAt);
    }

    /** Moves a leader to a later term, asynchronously. If this fails, the member's next reply triggers it again. */
    void stepDown(RaftServer.Division leader, long term) {
        try {
            CompletableFuture<byte[]> unused = call(votes, () -> {
                RatisState.stepDown(leader, term);
                return Empty.getDefaultInstance();
            });
        } catch (RejectedExecutionException e) {
            // the node is shutting down
        }
    }

    private static boolean isBefore(TermIndexProto one, TermIndexProto other) {
        return TermIndex.valueOf(one).compareTo(TermIndex.valueOf(other)) < 0;
    }

    @Override
    public void onTell(String from, PeerMessage message, byte[] body) {
        if (message == PeerMessage.PROGRESS) {
            listener.onProgress(from, body);
        }
    }

    @Override
    public void onData(String node) {
        listener.onData(node);
    }

    @Override
    public void onLinkUp(String node) {
        listener.onLinkUp(node);
        linkUps.accept(node);
    }

    @Override
    public void onLinkDown(String node) {
        listener.onLinkDown(node);
    }

    @Override
    public void onGone(String node) {
        listener.onGone(node);
    }

    /** Rejects new offloaded work, and waits for a vote or a snapshot chunk that is being written. */
    @Override
    public void close() {
        votes.shutdown();
        snapshots.shutdown();
        appends.shutdown();
        Termination.await("peer-votes", votes);
        Termination.await("peer-snapshots", snapshots);
    }

    private CompletableFuture<byte[]> call(Executor executor, CheckedSupplier<MessageLite, IOException> call) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        executor.execute(() -> {
            try {
                answer.complete(call.get().toByteArray());
            } catch (IOException | RuntimeException e) {
                answer.completeExceptionally(e);
            } catch (Error e) {
                answer.completeExceptionally(e);
                listener.onFailed("cannot serve requests from other nodes: " + e, e);
            }
        });
        return answer;
    }
}
