package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.raft.SnapshotListener;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Sends the leader's newest snapshot to a follower that is empty or needs purged entries.
 *
 * <p>Threading: the appender's daemon, which blocks here until the transfer ends; any thread may call
 * {@link #waitMillis}.
 *
 * <p>Failure: errors at the follower are retried with exponential backoff. After a lost link, the transfer waits and
 * resumes.
 */
final class SnapshotSender implements SnapshotTransfer.Receiver {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);
    private static final long BACKOFF_MILLIS_MIN = 500;
    /** Bounds the delay after, for example, space is freed on the follower's disk. */
    private static final long BACKOFF_MILLIS_MAX = 15_000;
    /** A suspended transfer keeps its file on disk, even after a newer snapshot has replaced it. */
    private static final long LINK_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final long LINK_CHECK_MILLIS = 20;

    private final LogAppender appender;
    private final PeerServerRpc rpc;
    private final SnapshotListener listener;
    private final String to;
    private final long term;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private int failures;
    /** The configuration that belongs to the snapshot being sent. */
    private LogEntryProto members = LogEntryProto.getDefaultInstance();

    private volatile long notBeforeNanos = System.nanoTime();

    SnapshotSender(LogAppender appender, PeerServerRpc rpc) {
        this.appender = appender;
        this.rpc = rpc;
        this.listener = rpc.wiring().snapshots();
        this.to = appender.getFollowerId().toString();
        this.term = appender.getServer().getInfo().getCurrentTerm();
    }

    /** The remaining backoff, or 0 if a snapshot may be sent now. Does not consider the link. */
    long waitMillis() {
        long leftNanos = notBeforeNanos - System.nanoTime();
        return leftNanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1;
    }

    /** Returns whether the follower is connected, and otherwise logs that it needs the snapshot. */
    boolean isReachable(SnapshotInfo snapshot) {
        if (rpc.isConnected(to, term)) {
            return true;
        }
        String text = "a node is unreachable and needs a snapshot when it returns: " + describe(snapshot);
        warning.log(LOG, Level.INFO, "away", text);
        return false;
    }

    /** Sends the snapshot if the follower is connected. */
    void send(SnapshotInfo snapshot) throws InterruptedIOException {
        if (!isReachable(snapshot)) {
            return;
        }
        String refusal = rpc.wiring().listener().whyNoSnapshot(to);
        if (refusal != null) {
            failures = 0; // asking is cheap, and the follower should not wait long once it is upgraded
            onFailure(refusal);
            return;
        }
        long index = snapshot.getTermIndex().getIndex();
        warning.log(LOG, Level.INFO, "needed", "a node needs a snapshot: " + describe(snapshot));
        listener.onSending(to, index);
        try {
            members = SnapshotMembers.at(index, appender.getServer());
            var chunks = appender.newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot);
            InstallSnapshotReplyProto last = new SnapshotTransfer(chunks.iterator(), this).run();
            if (last != null) {
                onReply(index, last);
            } else if (appender.isRunning()) {
                onFailure("the link was lost");
            } else {
                listener.onSent(to); // no longer the leader
            }
        } catch (InterruptedIOException e) {
            listener.onSent(to); // no longer the leader
            throw e;
        } catch (IOException | RuntimeException e) {
            onFailure(e instanceof PeerException ? e.getMessage() : e.toString());
        }
    }

    private String describe(SnapshotInfo snapshot) {
        return "node=" + to + ", nextIndex=" + follower().getNextIndex() + ", logStartIndex="
                + appender.getRaftLog().getStartIndex() + ", snapshotIndex="
                + snapshot.getTermIndex().getIndex();
    }

    private void onReply(long index, InstallSnapshotReplyProto reply) {
        switch (reply.getResult()) {
            case NOT_LEADER -> {
                listener.onSent(to);
                appender.onFollowerTerm(reply.getTerm());
            }
            case SUCCESS, SNAPSHOT_INSTALLED, ALREADY_INSTALLED -> {
                // Not the reply's index: a follower that already has the snapshot replies without one.
                long matchIndex = Math.max(index, follower().getMatchIndex());
                follower().setSnapshotIndex(matchIndex); // also advances the next index
                follower().setAttemptedToInstallSnapshot();
                appender.getServer().getRaftServerMetrics().onSnapshotInstalled();
                failures = 0;
                listener.onSent(to);
                LOG.info("a node installed a snapshot: node={}, index={}", to, matchIndex);
            }
            default -> {
                follower().setAttemptedToInstallSnapshot();
                onFailure("the follower replied " + reply.getResult());
            }
        }
    }

    private void onFailure(@Nullable String reason) {
        long backoffMillis = Math.min(BACKOFF_MILLIS_MIN << Math.min(failures, 10), BACKOFF_MILLIS_MAX);
        failures++;
        notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoffMillis);
        String text = "snapshot transfer failed, retrying with a backoff of up to " + BACKOFF_MILLIS_MAX / 1_000
                + " s: node=" + to + ", " + reason;
        warning.log(LOG, Level.WARN, "failed", text);
        listener.onNotSent(to, String.valueOf(reason));
    }

    @Override
    public CompletableFuture<InstallSnapshotReplyProto> send(InstallSnapshotRequestProto chunk) {
        follower().updateLastRpcSendTime(false);
        CompletableFuture<InstallSnapshotReplyProto> reply = rpc.installSnapshotAsync(chunk.toBuilder()
                .setLeaderTerm(term) // Ratis writes the current term, even after this node has been deposed
                .setLastRaftConfigurationLogEntryProto(members)
                .build());
        int sizeBytes = chunk.getSerializedSize();
        CompletableFuture<Void> unused = reply.thenRun(() -> listener.onChunkSent(to, sizeBytes));
        return reply;
    }

    @Override
    public void onAnswered() {
        follower().updateLastRpcResponseTime();
    }

    @Override
    public boolean awaitLink() throws InterruptedIOException {
        long startNanos = System.nanoTime();
        while (appender.isRunning() && System.nanoTime() - startNanos < LINK_TIMEOUT_NANOS) {
            if (rpc.isConnected(to, term)) {
                return true;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(LINK_CHECK_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for a link to send a snapshot");
            }
        }
        return false;
    }

    private FollowerInfo follower() {
        return appender.getFollower();
    }
}
