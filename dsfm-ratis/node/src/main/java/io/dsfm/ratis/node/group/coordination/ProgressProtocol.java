package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.node.group.membership.FollowerTracker;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The steady-state exchange: followers report how far they have executed, and the leader announces its watermark and
 * its designated successor. Messages can be lost, so they are repeated even if nothing has changed.
 *
 * <p>Threading: the leader's announcements on the tick thread; the rest on any thread.
 */
public final class ProgressProtocol {

    /** The last report to a leader. The same entry is reported again only in a later period. */
    private record Report(String leader, EntryId executed, boolean hasSnapshotNews, int period) {}

    private final ProgressSender sender;
    private final RaftStatus log;
    private final Execution execution;
    private final RecoveryState recovery;
    private final FollowerTracker followers;
    private final BooleanSupplier hasSnapshotNews;
    /** Whether reports count as acknowledgements, as they do at release levels {@code covered} and {@code local}. */
    private final boolean isAcknowledging;

    private volatile @Nullable Report reported;
    private Watermark announcedWatermark = Watermark.NONE;
    private @Nullable String announcedSuccessor;
    private long announcedArrivals;

    public ProgressProtocol(
            ProgressSender sender,
            RaftStatus log,
            Execution execution,
            RecoveryState recovery,
            FollowerTracker followers,
            BooleanSupplier hasSnapshotNews,
            boolean isAcknowledging) {
        this.sender = sender;
        this.log = log;
        this.execution = execution;
        this.recovery = recovery;
        this.followers = followers;
        this.hasSnapshotNews = hasSnapshotNews;
        this.isAcknowledging = isAcknowledging;
    }

    public boolean isAcknowledging() {
        return isAcknowledging;
    }

    /**
     * Reports the last executed entry to the leader. A node whose division has not started reports nothing: if
     * promoted, it would count towards the quorum without voting, and could block elections.
     */
    public void reportExecuted(int period) {
        String leader = sender.isLeader() ? null : currentOrLastLeader();
        if (leader == null || leader.equals(sender.self()) || !log.isStarted()) {
            return;
        }
        EntryId executed = execution.executed();
        Report report = new Report(leader, executed, hasSnapshotNews.getAsBoolean(), period);
        if (report.equals(reported)) {
            return; // no progress, or another instance has already reported it
        }
        reported = report;
        if (isAcknowledging) {
            recovery.acknowledge(executed);
        }
        sender.sendExecuted(leader, executed, report.hasSnapshotNews());
    }

    /** A leader may be silent because its disk hangs. It steps aside only if it hears that other disks work. */
    private @Nullable String currentOrLastLeader() {
        String leader = log.leaderId();
        Report last = reported;
        return leader == null && last != null ? last.leader() : leader;
    }

    public void onExecuted(String follower, Peer.Executed report) {
        followers.onDisk(follower, report.getHasSlowDisk(), System.nanoTime());
        followers.onSnapshotNews(follower, !report.getHasNoSnapshotNews());
        followers.onSyncTime(follower, report.getSyncMillis());
        followers.onExecuted(follower, report.getEntry().getIndex(), report.getCannotLead());
        if (isAcknowledging) {
            execution.release().onExecutedAt(follower, report.getTerm(), PeerCodec.decode(report.getEntry()));
        }
    }

    public void onComputed(String follower, Peer.Checkpoint last) {
        execution.release().onComputed(follower, PeerCodec.decode(last));
    }

    public void announceWatermark(Watermark released, boolean isRepeatDue) {
        if (sender.isLeader() && (!released.equals(announcedWatermark) || isRepeatDue)) {
            announcedWatermark = released;
            sender.others().forEach(node -> sender.sendLeaderReport(node, ProgressSender.NO_POLL));
        }
    }

    public void announceSuccessor(List<String> voters, boolean isRepeatDue) {
        long arrivals = followers.arrivals();
        String successor = sender.isLeader() ? followers.designated().orElse(null) : null;
        boolean hasChanged = !Objects.equals(successor, announcedSuccessor) || arrivals != announcedArrivals;
        int index = successor == null ? -1 : voters.indexOf(successor);
        if (index >= 0 && (hasChanged || isRepeatDue)) {
            var designated = Peer.Designated.newBuilder().setVoterIndex(index);
            sender.broadcastAsLeader(header -> Peer.Notice.newBuilder().setDesignated(designated.setHeader(header)));
        }
        announcedSuccessor = successor;
        announcedArrivals = arrivals;
    }
}
