package io.dsfm.ratis.core.fault.recovery;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.machine.MachineCall;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All that the {@link RecoveryPlanner} knows of its node at one moment. */
public record RecoveryView(
        List<InstanceView> instances,
        Set<Flag> flags,
        Log log,
        Stored stored,
        Results results,
        Calls calls,
        Group group) {

    /** Stands for an index when neither a snapshot nor the initial state is of use. */
    static final long NO_STATE = Long.MIN_VALUE;

    public enum Flag {
        /** The instances are paused for a restore. */
        LOADING,
        /** A restore has failed, so no instance has a state. */
        UNLOADED,
        /** The log cannot be read, because a snapshot from the leader is replacing it. */
        LOG_CLOSED,
        /** The group has chosen other outputs, or has failed or skipped a call. All instances must replay. */
        NEEDS_REPLAY,
        /** The node's results contradict the log, so no instance is rebuilt on its own. */
        CONTRADICTED,
        /** No instance is trusted after a dissent. */
        LOST_DISPUTE,
        /** A dispute may show that this node's state is wrong. */
        IN_DOUBT,
        /** The group waits for an operator's decision. */
        HALTED,
        /** The node's instances are tied, or too few for the release policy. */
        BLOCKED,
        /** No majority of the voters computes the next output. */
        LACKS_MAJORITY,
        /** All trusted instances are in a call that has stalled. */
        STALLED,
        /** The trusted instances make no progress outside an input. */
        HUNG,
        /** No instance can continue with the log, for any reason. */
        STUCK,
        /** All trusted instances are still replaying after a storage fault. */
        REPAIRING,
        /** A state that has lost a dispute is not saved yet. */
        UNSAVED_EVIDENCE,
        /** A snapshot is due, or is being taken. */
        TAKING_SNAPSHOT,
        /** The latest snapshot fails its checksum. */
        LATEST_DAMAGED,
        /** The latest snapshot is intact, but does not restore. */
        LATEST_REFUSED,
        /** All snapshots from which the log continues have been read, and are damaged. */
        NONE_INTACT,
        /** The log does not continue from the newest usable state. */
        LOG_GAP,
        /** The schema has changed incompatibly under its version, so no other snapshot would restore either. */
        INCOMPATIBLE_BUILD,
        /** The node has the state after the last released result. */
        HAS_RELEASED_STATE,
        /** An operator has settled a dispute since the last snapshot, so absent voters do not count. */
        FOLLOWS_SETTLEMENT,
        /** The group has other members. */
        HAS_PEERS,
        /** This node is one of the voters. */
        VOTER
    }

    /**
     * Entries with inputs, or 0 for none.
     *
     * @param choiceIndex the last decision that has revoked results
     * @param decisionIndex the last decision of any kind
     */
    public record Log(long lastIndex, long committedIndex, long executedIndex, long choiceIndex, long decisionIndex) {}

    /**
     * The last entries of snapshots, or {@link RequiredState#INITIAL_INDEX} for none.
     *
     * @param usableIndex the newest that is not damaged, refused or revoked. A healthy node does not check, and gives its latest
     * @param oldestCopyIndex the oldest that a fetched snapshot may be, so that this node's log continues from it
     */
    public record Stored(long latestIndex, long usableIndex, long oldestCopyIndex) {}

    /**
     * The sequences of results.
     *
     * @param lastReleased known only while the next result waits for an instance
     * @param finalSequence the last result of this node that matches a committed checkpoint
     * @param settledSequence the last result that an operator has settled, or 0
     * @param dissents by instance: the result that it contradicts, until the group has upheld that result
     */
    public record Results(
            Input.@Nullable Checkpoint lastReleased,
            long finalSequence,
            long settledSequence,
            Map<Integer, Long> dissents) {}

    /**
     * The calls that keep all instances from continuing.
     *
     * @param stuck the input or timer in which they hang, have thrown or have crashed
     * @param hungAfterRelease the call in which they hang although another node has finished it
     */
    public record Calls(
            @Nullable MachineCall stuck, @Nullable MachineCall hungAfterRelease) {}

    /**
     * The other nodes, and the release policy.
     *
     * @param successors if this node leads, the followers that could take over, best first
     * @param instancesNeeded how many of this node's instances must agree on a result
     */
    public record Group(int voters, List<Successor> successors, int instancesNeeded) {}

    /** A follower without a healthy instance reports index 0. */
    public record Successor(String node, long executedIndex) {}

    public RecoveryView {
        instances = List.copyOf(instances);
        flags = Set.copyOf(flags);
    }

    boolean has(Flag flag) {
        return flags.contains(flag);
    }

    boolean isFit() {
        return instances.stream().anyMatch(InstanceView::isTrusted);
    }

    boolean dissents(InstanceView instance) {
        return results.dissents().containsKey(instance.ordinal());
    }

    /** The newest state from which an instance can be rebuilt, or {@link #NO_STATE}. */
    long ownIndex() {
        long index = stored.usableIndex();
        return has(Flag.LOG_GAP) || isOutvotedAt(index) ? NO_STATE : index;
    }

    /** Whether all instances were outvoted at this entry. Version 1.1 did not confirm snapshots, so one of this entry may hold the wrong state. */
    private boolean isOutvotedAt(long index) {
        return index > 0
                && !has(Flag.NEEDS_REPLAY)
                && instances.stream()
                        .allMatch(each ->
                                each.life().hasDisagreed() && each.required().leastIndex() == index);
    }
}
