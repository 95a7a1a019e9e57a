package io.dsfm.ratis.node.group.lifecycle;

import java.util.EnumSet;
import java.util.Set;

/**
 * The states of a node, from the start of its process to its shutdown, and the valid transitions between them.
 *
 * <pre>
 * from          to            when
 * STARTING      JOINING       the data directory is empty or incomplete
 *               RESTORING     the node has a snapshot
 *               RECOVERING    the last shutdown was unclean, and the release level is covered or local
 *               FOLLOWER, LEARNER, OBSERVER    otherwise, according to the membership
 * JOINING       RECOVERING    the node rejoins or is added to an existing group
 *               FOLLOWER, LEARNER, OBSERVER    the node bootstraps a new group
 *               RESTORING     the incomplete data includes a snapshot
 * RESTORING     RECOVERING, FOLLOWER, LEARNER, OBSERVER    the instances have restored a snapshot
 * RECOVERING    FOLLOWER, LEARNER, OBSERVER    the log again has every entry that the node may have acknowledged
 * LEARNER       FOLLOWER      the leader promotes the node
 *               OBSERVER      the log lists the node as an observer
 * OBSERVER      LEARNER       the node replays a configuration from an earlier membership under the same id
 * FOLLOWER      CANDIDATE     election timeout, fast failover, or a leadership transfer to this node
 *               LEARNER       the promotion is truncated, or the node replays a configuration from before it
 * CANDIDATE     LEADER        the node wins the election
 *               FOLLOWER      the node loses the election or discovers a leader
 * LEADER        TRANSFERRING  a leadership transfer starts
 *               FOLLOWER      the node discovers a higher term or loses its quorum
 * TRANSFERRING  FOLLOWER      the transfer succeeds
 *               LEADER        the transfer fails
 *
 * any of these  REMOVED       the node's removal from the group has committed
 *               FAILED        a fatal error
 *               STOPPING      the node is closed
 * REMOVED       STOPPING      the node is closed
 * FAILED        STOPPING      the node is closed
 * STOPPING      STOPPED       all components have stopped
 * </pre>
 *
 * <p>A node never returns to {@code STARTING}, {@code JOINING}, {@code RESTORING} or {@code RECOVERING} without a restart. {@link
 * NodeLifecycle} holds the current state.
 */
public enum NodeState {
    /** Loads its data directory and starts Ratis. */
    STARTING,
    /** Lacks its data, and polls the other nodes ({@code JoinRule}). Neither votes nor accepts entries. */
    JOINING,
    /** Stores entries and votes, but has no state yet. Cannot lead, and does not count for {@code covered}. */
    RESTORING,
    /** May have lost entries that it acknowledged. Accepts entries, but its vote is restricted ({@code VoteRule}). */
    RECOVERING,
    /** A non-voting member that will be promoted. */
    LEARNER,
    /** A non-voting member that will never be promoted. */
    OBSERVER,
    /** Raft's follower role. */
    FOLLOWER,
    /** Raft's candidate role, including the pre-vote. */
    CANDIDATE,
    /** Raft's leader role. The node serves clients once the first entry of its term has committed. */
    LEADER,
    /** Still the leader, but rejects inputs while it transfers leadership. */
    TRANSFERRING,
    /** No longer a member. Waits to be closed. */
    REMOVED,
    /** Has had a fatal error. Waits to be closed, which will not count as a clean shutdown. */
    FAILED,
    /** Transfers leadership if it is the leader, flushes its log and stops its components. */
    STOPPING,
    /** Has released its ports and its data directory. */
    STOPPED;

    Set<NodeState> next() {
        return switch (this) {
            case STARTING -> orEnd(JOINING, RESTORING, RECOVERING, FOLLOWER, LEARNER, OBSERVER);
            case JOINING -> orEnd(RESTORING, RECOVERING, FOLLOWER, LEARNER, OBSERVER);
            case RESTORING -> orEnd(RECOVERING, FOLLOWER, LEARNER, OBSERVER);
            case RECOVERING -> orEnd(FOLLOWER, LEARNER, OBSERVER);
            case LEARNER -> orEnd(FOLLOWER, OBSERVER);
            case OBSERVER -> orEnd(LEARNER);
            case FOLLOWER -> orEnd(CANDIDATE, LEARNER);
            case CANDIDATE -> orEnd(LEADER, FOLLOWER);
            case LEADER -> orEnd(TRANSFERRING, FOLLOWER);
            case TRANSFERRING -> orEnd(FOLLOWER, LEADER);
            case REMOVED, FAILED -> EnumSet.of(STOPPING);
            case STOPPING -> EnumSet.of(STOPPED);
            case STOPPED -> EnumSet.noneOf(NodeState.class);
        };
    }

    private static Set<NodeState> orEnd(NodeState first, NodeState... rest) {
        Set<NodeState> states = EnumSet.of(first, rest);
        states.addAll(EnumSet.of(REMOVED, FAILED, STOPPING));
        return states;
    }

    /** Whether one or more valid transitions lead from this state to {@code target}. */
    boolean canReach(NodeState target) {
        Set<NodeState> reached = next();
        int size;
        do {
            size = reached.size();
            Set.copyOf(reached).forEach(state -> reached.addAll(state.next()));
        } while (reached.size() > size);
        return reached.contains(target);
    }

    public boolean isEnding() {
        return this == REMOVED || this == FAILED || this == STOPPING || this == STOPPED;
    }
}
