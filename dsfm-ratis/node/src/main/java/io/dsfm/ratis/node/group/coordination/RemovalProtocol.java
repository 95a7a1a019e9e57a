package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.node.group.election.DivisionMonitor;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.membership.MembershipTracker;
import io.dsfm.ratis.proto.Peer;
import java.util.function.BooleanSupplier;

/**
 * Tells a node that it has been removed. A non-voter never campaigns, so Ratis would not notice its removal.
 *
 * <p>Threading: any thread; non-blocking.
 */
public final class RemovalProtocol {

    private final ProgressSender sender;
    private final Members members;
    private final MembershipTracker membership;
    private final DivisionMonitor division;
    private final BooleanSupplier hasLease;
    private volatile int heardTick;

    public RemovalProtocol(
            ProgressSender sender,
            Members members,
            MembershipTracker membership,
            DivisionMonitor division,
            BooleanSupplier hasLease) {
        this.sender = sender;
        this.members = members;
        this.membership = membership;
        this.division = division;
        this.hasLease = hasLease;
    }

    public void onHeard(int tick) {
        heardTick = tick;
    }

    public void probeIfLeaderSilent(int tick) {
        if (!sender.isLeader() && tick - heardTick > Ticker.LEADERLESS_TICKS) {
            sender.others().forEach(node -> sender.sendLogPoll(node, ProgressSender.NO_POLL, EntryId.NONE));
        }
    }

    /** Answers a poll if this node holds the leader lease and has removed the sender; returns whether it did. */
    public boolean tryReportRemoval(String node) {
        boolean isRemoved = membership.hasRemoved(node) && hasLease.getAsBoolean();
        if (isRemoved) {
            var removed = Peer.Removed.newBuilder()
                    .setConfigurationIndex(members.list().index());
            sender.sendAsLeader(node, header -> Peer.Notice.newBuilder().setRemoved(removed.setHeader(header)));
        }
        return isRemoved;
    }

    public void onRemoved(Peer.Removed notice) {
        if (membership.wasRemovedBy(notice.getConfigurationIndex())) {
            division.onRemoved();
        }
    }
}
