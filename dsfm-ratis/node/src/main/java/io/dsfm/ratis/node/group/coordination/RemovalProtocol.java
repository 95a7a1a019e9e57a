package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.LogPoll;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.Removed;
import io.dsfm.ratis.node.group.election.DivisionMonitor;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.membership.MembershipTracker;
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
            LogPoll poll = new LogPoll(ProgressMessage.NO_POLL, EntryId.NONE, sender.header());
            sender.others().forEach(node -> sender.send(node, poll));
        }
    }

    /** Answers a poll if this node holds the leader lease and has removed the sender; returns whether it did. */
    boolean tryReportRemoval(String node) {
        boolean isRemoved = membership.hasRemoved(node) && hasLease.getAsBoolean();
        if (isRemoved) {
            long index = members.list().index();
            sender.sendAsLeader(node, (last, header) -> new Removed(index, last, header));
        }
        return isRemoved;
    }

    void onRemoved(Removed notice) {
        if (membership.wasRemovedBy(notice.configurationIndex())) {
            division.onRemoved();
        }
    }
}
