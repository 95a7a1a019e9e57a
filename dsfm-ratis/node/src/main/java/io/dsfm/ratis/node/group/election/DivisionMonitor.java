package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.membership.MembershipTracker;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.thread.Fatal;
import java.io.File;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects two states that a Ratis division can enter without notifying the node.
 *
 * <p><b>Closed.</b> Ratis closes the division when one of its threads fails, for example on an unreadable log segment,
 * or when the node was removed. The node must then stop.
 *
 * <p><b>Stuck as a candidate.</b> A candidate that cannot persist its own vote, for example on a full disk, abandons
 * the election and never times out again. The monitor makes it a follower, as often as necessary, so that it campaigns
 * again after its election timeout.
 *
 * <p>Threading: {@link #onVoteAsked} and {@link #onRemoved} on any thread; the rest on the tick thread.
 */
public final class DivisionMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(DivisionMonitor.class);

    /** Allows for a slow disk: a candidate persists its vote before it sends any request. */
    private static final long SILENT_MILLIS_MIN = 3_000;

    /** With less free space, the disk counts as full. Closing the log frees the space that it has preallocated. */
    private static final long FULL_BYTES = 1 << 20;

    private final NodeConfig config;
    private final Members members;
    private final MembershipTracker tracker;
    private final Raft log;
    private final Runnable removed;
    private final Fatal fatal;
    /** A working candidate requests votes at least once per election timeout. */
    private final long silentTicksMax;

    private volatile boolean isRemoved;
    private volatile boolean hasAsked;
    private long silentTicks;
    private long timesStuck;

    /** {@code tickMillis} is the minimum interval between ticks. {@code removed} runs if this node was removed. */
    public DivisionMonitor(
            NodeConfig config,
            Members members,
            MembershipTracker tracker,
            Raft log,
            long tickMillis,
            Runnable removed,
            Fatal fatal) {
        this.members = members;
        this.tracker = tracker;
        this.removed = removed;
        this.config = config;
        this.log = log;
        this.fatal = fatal;
        long silentMillis =
                Math.max(SILENT_MILLIS_MIN, 2 * config.timeouts().electionMax().toMillis());
        this.silentTicksMax = silentMillis / tickMillis + 1;
    }

    void onVoteAsked() {
        hasAsked = true;
    }

    /** Called when a leader with a lease reports that this node is not a member. Ignored while it is being added. */
    public void onRemoved() {
        if (!tracker.isNew()) {
            isRemoved = true;
        }
    }

    /** Checks the division. Returns false if the node must stop. */
    public boolean onTick() {
        if (isRemoved) {
            removed.run();
            return false;
        }
        if (!log.isAlive()) {
            onClosed();
            return false;
        }
        boolean isStuck = log.role() == RaftStatus.Role.CANDIDATE
                && !hasAsked
                && members.willVote(config.node())
                && tracker.shouldCampaign();
        silentTicks = isStuck ? silentTicks + 1 : 0;
        hasAsked = false;
        if (silentTicks > silentTicksMax) {
            silentTicks = 0;
            becomeFollower();
        }
        return true;
    }

    /** Ratis also closes a division that campaigns outside its configuration, before elections could be disabled. */
    private void onClosed() {
        List<String> damage = log.findDamage();
        String errors = log.membership().willHave(config.node())
                ? "see the errors above"
                : "see the errors above; if there are none, restart the node: its data is intact";
        String why = damage.isEmpty()
                ? errors
                : "damaged files: " + String.join(", ", damage)
                        + "; restart the node, which then repairs its log if a snapshot or the group has those entries";
        fatal.onFatal(
                "Apache Ratis has closed this node's Raft division, " + describeFullDisk() + why,
                new IllegalStateException("the division is closed"));
    }

    /** Ratis only logs why it closes. A full disk does that when it stores the members, which every new term repeats. */
    private String describeFullDisk() {
        File disk = config.dataDirectory().toFile();
        boolean isFull = disk.getUsableSpace() < FULL_BYTES && disk.getTotalSpace() > 0;
        return isFull ? "and the disk is full; " : "";
    }

    private void becomeFollower() {
        timesStuck++;
        String reason = "it could not persist its vote";
        try {
            log.elections().abandonElection();
        } catch (IOException | RuntimeException e) {
            reason = DiskFault.explain(reason, e);
        }
        if (Long.bitCount(timesStuck) == 1) { // exponential backoff: this repeats while the disk is full
            LOG.warn(
                    "this node was stuck as a candidate and will campaign again: node={}, times={}, {}",
                    config.node(),
                    timesStuck,
                    reason);
        }
    }
}
