package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.support.disk.DiskWatch;
import java.util.List;
import java.util.function.Function;

/**
 * Sends the notices of {@code peer.proto}, and ensures that a leader's message carries only a term in which this node leads.
 * Delivery is best effort.
 *
 * <p>Threading: any thread; non-blocking.
 */
public final class ProgressSender {

    /** Returned instead of a term when this node is not the leader. */
    static final long NOT_LEADING = -1;

    /** An id below that of every poll and probe. */
    static final long NO_POLL = 0;

    private final String self;
    private final Members members;
    private final PeerNetwork network;
    private final RaftStatus log;
    private final Execution execution;
    private final RecoveryState recovery;
    private final DiskWatch disk;
    private volatile boolean isLeader;
    /** The term in which this node leads or last led. */
    private volatile long ledTerm;

    public ProgressSender(
            String self,
            Members members,
            PeerNetwork network,
            RaftStatus log,
            Execution execution,
            RecoveryState recovery,
            DiskWatch disk) {
        this.self = self;
        this.members = members;
        this.network = network;
        this.log = log;
        this.execution = execution;
        this.recovery = recovery;
        this.disk = disk;
    }

    String self() {
        return self;
    }

    public void onLeader(long term, boolean leads) {
        if (leads) {
            ledTerm = term;
        }
        isLeader = leads;
    }

    /** Whether this node is a leader that is ready to serve, as last reported by Ratis. */
    public boolean isLeader() {
        return isLeader;
    }

    /** Returns the current term if this node leads in it, otherwise {@link #NOT_LEADING}. */
    public long leaderTerm() {
        long term = ledTerm;
        return isLeader && log.term() == term ? term : NOT_LEADING;
    }

    /** Returns all other members, including non-voters. */
    List<String> others() {
        return members.others(self);
    }

    /** Returns the header for a notice. Its other fields are at least as new as {@code last}. */
    Peer.Header header(EntryId last) {
        return header(last, log.term());
    }

    private Peer.Header header(EntryId last, long term) {
        recovery.learn(execution.release().released().watermark());
        boolean isRecovering = recovery.isRecovering();
        return Peer.Header.newBuilder()
                .setTerm(term)
                .setLast(PeerCodec.encode(last))
                .setWatermark(PeerCodec.encode(recovery.watermark()))
                .setRecovering(isRecovering)
                .build();
    }

    void send(String node, Peer.Notice.Builder notice) {
        network.tell(node, PeerMessage.PROGRESS, notice.build().toByteArray());
    }

    void sendLogPoll(String node, long pollId, EntryId last) {
        var poll = Peer.LogPoll.newBuilder().setHeader(header(last)).setPollId(pollId);
        send(node, Peer.Notice.newBuilder().setLogPoll(poll));
    }

    void sendLeaderReport(String node, long pollId) {
        var report = Peer.LeaderReport.newBuilder().setPollId(pollId);
        sendAsLeader(node, header -> Peer.Notice.newBuilder().setLeaderReport(report.setHeader(header)));
    }

    /** Reports an executed entry on the connection that brought it. */
    void sendExecuted(String leader, EntryId entry, boolean hasSnapshotNews) {
        long term = log.term();
        recovery.learn(execution.release().released().watermark());
        // Leaders of all versions pass over a follower that reports this flag when they choose a successor.
        boolean cannotLead = recovery.isRecovering() || execution.isRestoring() || disk.fault() != null;
        var report = Peer.Executed.newBuilder()
                .setEntry(PeerCodec.encode(entry))
                .setTerm(term)
                .setWatermark(PeerCodec.encode(recovery.watermark()))
                .setCannotLead(cannotLead)
                .setHasSlowDisk(disk.isSlow())
                .setSyncMillis(disk.syncMillis() + 1)
                .setHasNoSnapshotNews(!hasSnapshotNews);
        network.tellBack(
                leader,
                PeerMessage.PROGRESS,
                Peer.Notice.newBuilder().setExecuted(report).build().toByteArray());
    }

    /** Sends a message with this node's last entry, but only if this node is the leader. */
    void sendAsLeader(String node, Function<Peer.Header, Peer.Notice.Builder> message) {
        // Read the entry before the term: if a new leader has truncated the log meanwhile, the term has changed too.
        EntryId last = log.lastEntry();
        long term = leaderTerm();
        if (term != NOT_LEADING) {
            send(node, message.apply(header(last, term)));
        }
    }

    void broadcastAsLeader(Function<Peer.Header, Peer.Notice.Builder> message) {
        others().forEach(node -> sendAsLeader(node, message));
    }
}
