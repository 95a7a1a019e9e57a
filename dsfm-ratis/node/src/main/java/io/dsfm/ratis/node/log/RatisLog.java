package io.dsfm.ratis.node.log;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.peer.Ballot;
import io.dsfm.ratis.peer.RatisState;
import io.dsfm.ratis.peer.ReadQuorum;
import io.dsfm.ratis.peer.ReplicationDelay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * This node's Raft replica, which Ratis calls a division. Appends entries, runs linearizable reads, reports the leader
 * and the state of the log, and controls elections.
 *
 * <p>Threading: only the input path calls {@link #append}. A division appends on the calling thread, so entries are in
 * call order. Any thread may call the other methods.
 */
public final class RatisLog implements LogWriter {

    private final ReplicationDelay delay;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callId = new AtomicLong();
    private volatile RaftServer server;
    private volatile RaftServer.Division division;

    /** Creates the log, which must not be used before {@link #start}. */
    public RatisLog(ReplicationDelay delay) {
        this.delay = delay;
    }

    /**
     * Starts a Ratis server and takes ownership of it. This is separate from construction because the server is built
     * from a state machine and a transport that both use this log.
     */
    public void start(RaftServer built, RaftServer.Division ofGroup) throws IOException {
        server = built;
        division = ofGroup;
        built.start();
    }

    /** Closes the server, if there is one, without waiting for the log to be flushed. */
    public void abort() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    @Override
    public boolean isLeader() {
        return division.getInfo().isAlive() && division.getInfo().isLeader();
    }

    @Override
    public long term() {
        return division.getInfo().getCurrentTerm();
    }

    @Override
    public boolean isLeaderReady() {
        return division.getInfo().isAlive() && division.getInfo().isLeaderReady();
    }

    @Override
    public CompletableFuture<Appended> append(byte[] entry, boolean isUrgent) {
        delay.begin(isUrgent);
        CompletableFuture<RaftClientReply> appended;
        try {
            appended = submit(request(RaftClientRequest.writeRequestType(), entry));
        } finally {
            delay.end();
        }
        return appended.handle((reply, failure) -> {
            Throwable exception = failure != null ? failure : reply.getException();
            if (exception == null && reply.isSuccess()) {
                return new Appended(Fate.COMMITTED, reply.getLogIndex());
            }
            // Ratis throws these only before appending the entry.
            boolean isRefused = exception instanceof ResourceUnavailableException
                    || exception instanceof LeaderNotReadyException
                    || exception instanceof LeaderSteppingDownException;
            return new Appended(isRefused ? Fate.REFUSED : Fate.UNKNOWN, 0);
        });
    }

    /** Runs a linearizable read. Fails unless a quorum confirms that this node leads. */
    public CompletableFuture<byte[]> query(byte[] query) {
        return ReadQuorum.confirm(division).thenCompose(confirmed -> read(query));
    }

    /** Ratis waits until this leader is ready, and has applied what is committed. */
    private CompletableFuture<byte[]> read(byte[] query) {
        return submit(request(RaftClientRequest.readRequestType(), query)).thenApply(reply -> {
            if (reply.getException() != null) {
                throw new CompletionException(reply.getException());
            }
            return reply.getMessage().getContent().toByteArray();
        });
    }

    /** Starts deleting the segments that end at or before {@code index}. */
    public void purge(long index) {
        Path directory =
                division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        LogPurge.begin(directory, index, division.getRaftLog()::purge);
    }

    private RaftClientRequest request(RaftClientRequest.Type type, byte[] content) {
        return RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(server.getId())
                .setGroupId(division.getMemberId().getGroupId())
                .setCallId(callId.incrementAndGet())
                .setType(type)
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(content)))
                .build();
    }

    private CompletableFuture<RaftClientReply> submit(RaftClientRequest request) {
        try {
            // The server would hand the request to a thread pool and wait; the division appends inline.
            return division instanceof RaftClientAsynchronousProtocol direct
                    ? direct.submitClientRequestAsync(request)
                    : server.submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Starts an election immediately, by faking a leadership transfer from the failed leader.
     *
     * @return false if Ratis refuses
     */
    public boolean startElection(String leader) throws IOException {
        EntryId last = lastEntry();
        return !last.equals(EntryId.NONE) && startElection(leader, last);
    }

    private boolean startElection(String leader, EntryId last) throws IOException {
        return server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(requestOf(leader))
                        .setLeaderLastEntry(
                                TermIndex.valueOf(last.term(), last.index()).toProto())
                        .build())
                .getServerReply()
                .getSuccess();
    }

    /**
     * Durably advances this node to {@code term} with a vote for itself, so that it cannot vote for another node in
     * that term or an earlier one.
     */
    public void advanceTerm(long term) throws IOException {
        EntryId last = lastEntry();
        Ballot.cast(
                server,
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(requestOf(server.getId().toString()))
                        .setCandidateTerm(term)
                        .setCandidateLastEntry(
                                TermIndex.valueOf(last.term(), last.index()).toProto())
                        .build());
        if (term() < term) {
            throw new IOException("could not advance to the group's term: term=" + term() + ", accepted: " + term);
        }
    }

    /**
     * Turns a candidate back into a follower with a running election timer, by faking a vote request from a later term.
     * The fake candidate has an empty log, so a node with entries does not vote for it.
     *
     * @throws IOException if the new term cannot be stored; the node becomes a follower anyway
     */
    public void abandonElection(List<String> members) throws IOException {
        String self = server.getId().toString();
        String other =
                members.stream().filter(node -> !node.equals(self)).findFirst().orElse(self);
        server.requestVote(RequestVoteRequestProto.newBuilder()
                .setServerRequest(requestOf(other))
                .setCandidateTerm(term() + 1)
                .setCandidateLastEntry(TermIndex.valueOf(0, 0).toProto())
                .build());
    }

    /** Ends {@link RatisSettings#deferFirstElection}, and campaigns. */
    public void startFirstElection() throws IOException {
        RatisSettings.resetFirstElection(server.getProperties());
        if (!startElection(server.getId().toString(), lastEntry())) {
            advanceTerm(term() + 1); // restarts the election timer
        }
    }

    /** Ratis's directory for the group's log and snapshots. */
    public Path directory() {
        return division.getRaftStorage().getStorageDir().getRoot().toPath();
    }

    /** Lists the log segments that are damaged or missing. */
    public List<String> findDamage() {
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        return LogRecovery.findDamage(
                division.getRaftStorage().getStorageDir().getCurrentDir().toPath(),
                snapshot == null ? -1 : snapshot.getIndex());
    }

    /**
     * Encodes a pre-vote request for a node. The reply reveals where that node's log ends, without affecting its term
     * or vote.
     *
     * @param last this node's last entry
     */
    public byte[] preVote(String node, EntryId last) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(requestOf(server.getId().toString())
                        .setReplyId(RaftPeerId.valueOf(node).toByteString()))
                .setCandidateTerm(term() + 1)
                .setCandidateLastEntry(
                        TermIndex.valueOf(last.term(), last.index()).toProto())
                .setPreVote(true)
                .build()
                .toByteArray();
    }

    private RaftRpcRequestProto.Builder requestOf(String node) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf(node).toByteString())
                .setReplyId(server.getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                        division.getMemberId().getGroupId()))
                .setCallId(nextCallId());
    }

    /** The index of the first entry of {@code term} if the log ends in that term; otherwise the next index. */
    public long firstIndexOf(long term) {
        RaftLog entries = division.getRaftLog();
        long index = entries.getNextIndex();
        TermIndex before = entries.getTermIndex(index - 1);
        while (before != null && before.getTerm() == term) {
            index--;
            before = entries.getTermIndex(index - 1);
        }
        return index;
    }

    /** The last entry of any kind, or the newest snapshot's last entry if the log is empty. */
    public EntryId lastEntry() {
        return orSnapshot(division.getRaftLog().getLastEntryTermIndex());
    }

    /**
     * Whether the division is running and can campaign. It stays in the starting state until its log lists this node or a
     * leader confirms that this node is a member.
     */
    public boolean isStarted() {
        return division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
    }

    /** Enables or disables campaigning after an election timeout. */
    public void setElectionsEnabled(boolean isEnabled) {
        RatisState.setElectionsPaused(division, !isEnabled);
    }

    /** The last entry that this node knows to be committed and has on disk. */
    public EntryId lastCommittedEntry() {
        return entryAt(division.getRaftLog().getLastCommittedIndex());
    }

    /** The last entry on disk, in the log or a snapshot. */
    public EntryId lastFlushedEntry() {
        EntryId last = lastEntry();
        long flushed = division.getRaftLog().getFlushIndex();
        return last.index() <= flushed ? last : entryAt(flushed);
    }

    /** The entry at {@code index}, or the newest snapshot's last entry if the log has none there. */
    private EntryId entryAt(long index) {
        return orSnapshot(division.getRaftLog().getTermIndex(index));
    }

    private EntryId orSnapshot(@Nullable TermIndex logEntry) {
        TermIndex entry = logEntry;
        if (entry == null) {
            SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
            entry = snapshot == null ? null : snapshot.getTermIndex();
        }
        return entry == null ? EntryId.NONE : new EntryId(entry.getTerm(), entry.getIndex());
    }

    public ClientId clientId() {
        return clientId;
    }

    public long nextCallId() {
        return callId.incrementAndGet();
    }

    public RaftServer server() {
        return server;
    }

    public RaftServer.Division division() {
        return division;
    }

    /** The leader known to this node, or null. */
    @Nullable
    public String leaderId() {
        RaftPeerId leader = division.getInfo().getLeaderId(); // read once: it may become null
        return leader == null ? null : leader.toString();
    }
}
