package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.raft.PeerWiring;
import io.dsfm.ratis.raft.SnapshotListener;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Makes a leader's request atomic with respect to votes and to changes of term or role.
 *
 * <p>Ratis decides all of those under the division's monitor. It also checks a request's term there, but leaves the
 * monitor before it appends the entries, or adopts a snapshot's members. In between, the node could vote for a
 * candidate that lacks the entries, or be elected itself, and still acknowledge them. So the monitor is held here for
 * the whole call. A lock of our own would not cover the elections that Ratis starts.
 *
 * <p>Ratis leaves the monitor to wait for the threads of a candidate or leader, which need it to finish. Such a node
 * must therefore {@link #stepDownFor step down} first.
 *
 * <p>Threading: any thread. The monitor is taken before the log's lock, as Ratis does. It is not held while entries are
 * flushed or a snapshot is restored.
 */
final class DivisionLock {

    private static final long PERMIT_SECONDS = 5;

    private DivisionLock() {}

    /** Whether the node is neither a candidate nor a leader. */
    static boolean isFollowing(RaftServer.Division division) {
        RaftPeerRole role = division.getInfo().getCurrentRole();
        return role != RaftPeerRole.CANDIDATE && role != RaftPeerRole.LEADER;
    }

    /** Makes a candidate or leader follow the sender, unless the sender's term is over. Blocks until the role has ended. */
    static void stepDownFor(RaftServer server, RaftServer.Division division, RaftRpcRequestProto sender, long term)
            throws IOException {
        if (!isFollowing(division)) {
            server.appendEntries(AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(sender)
                    .setLeaderTerm(term)
                    .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                    .build());
        }
    }

    /** Returns once the entries are in the log or rejected. Relies on Ratis appending on the calling thread. */
    static CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer server, RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        synchronized (division) {
            requireNoRoleChange(division, request.getLeaderTerm());
            boolean isAtRisk = LoggedConfigurations.areAtRisk(division, request.getEntriesList());
            CompletableFuture<AppendEntriesReplyProto> reply = server.appendEntriesAsync(CommitBound.apply(request));
            if (isAtRisk) {
                LoggedConfigurations.restore(division, request.getEntries(0).getIndex());
            }
            return reply;
        }
    }

    static InstallSnapshotReplyProto install(
            RaftServer server,
            RaftServer.Division division,
            InstallSnapshotRequestProto chunk,
            TruncationGuard guard,
            PeerWiring wiring)
            throws IOException {
        stepDownFor(server, division, chunk.getServerRequest(), chunk.getLeaderTerm());
        Semaphore permit = wiring.configurationWrite();
        acquire(permit);
        try {
            return installWithPermit(server, division, chunk, guard, wiring.snapshots());
        } finally {
            permit.release();
        }
    }

    /** The wait is limited, because an apply thread that has failed never returns the permit. */
    private static void acquire(Semaphore permit) throws IOException {
        try {
            if (!permit.tryAcquire(PERMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new PeerException("this node is still storing its members");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before storing a snapshot chunk");
        }
    }

    private static InstallSnapshotReplyProto installWithPermit(
            RaftServer server,
            RaftServer.Division division,
            InstallSnapshotRequestProto chunk,
            TruncationGuard guard,
            SnapshotListener listener)
            throws IOException {
        synchronized (division) {
            requireNoRoleChange(division, chunk.getLeaderTerm());
            requireNoReload(division, chunk.getSnapshotChunk().getTermIndex().getIndex());
            TermIndexProto last = chunk.getSnapshotChunk().getTermIndex();
            boolean isLast = chunk.getSnapshotChunk().getDone();
            if (isLast && chunk.getLeaderTerm() >= division.getInfo().getCurrentTerm()) {
                truncateConflict(division.getRaftLog(), last, guard);
            }
            InstallSnapshotReplyProto reply = server.installSnapshot(SnapshotMembers.screen(chunk, division));
            if (isLast && reply.getResult() == InstallSnapshotResult.SUCCESS) {
                listener.onLogReplaced(last.getTerm(), last.getIndex());
            }
            return reply;
        }
    }

    /**
     * Truncates a deposed leader's entries that reach the end of the snapshot, because Ratis would keep those after it.
     * They conflict with a committed entry, so this is safe even if the installation then fails.
     */
    private static void truncateConflict(RaftLog log, TermIndexProto snapshot, TruncationGuard guard) {
        TermIndex own = log.getTermIndex(snapshot.getIndex());
        if (own != null && own.getTerm() != snapshot.getTerm() && own.getIndex() > guard.committedIndex(log)) {
            var unused = log.truncate(own.getIndex()); // a failure stops the node
        }
    }

    /** Ratis would never load a snapshot that is installed while it loads an earlier one. The leader sends it again. */
    private static void requireNoReload(RaftServer.Division division, long snapshotIndex) throws IOException {
        boolean isNewer =
                snapshotIndex > 0 && snapshotIndex > division.getRaftLog().getLastCommittedIndex();
        if (isNewer && RatisState.isReloading(division)) {
            throw new PeerException("this node is still loading an earlier snapshot");
        }
    }

    /** Fails the request if an election has just started. The leader sends it again. */
    private static void requireNoRoleChange(RaftServer.Division division, long leaderTerm) throws PeerException {
        if (!isFollowing(division) && leaderTerm >= division.getInfo().getCurrentTerm()) {
            throw new PeerException("this node has just started an election");
        }
    }
}
