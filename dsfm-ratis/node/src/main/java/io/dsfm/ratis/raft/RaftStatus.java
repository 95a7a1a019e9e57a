package io.dsfm.ratis.raft;

import io.dsfm.ratis.core.base.log.EntryId;
import org.jspecify.annotations.Nullable;

/**
 * The state of this node's Raft replica. Each call reads the current value, so two calls may see different terms.
 *
 * <p>Threading: any thread. A call may wait for an append in progress, but never for another node.
 */
public interface RaftStatus {

    /** A role in Raft. The names are part of the node's status; a {@code LISTENER} is a learner or an observer. */
    enum Role {
        LEADER,
        CANDIDATE,
        FOLLOWER,
        LISTENER
    }

    String self();

    long term();

    Role role();

    /** Whether this node is the leader, ready or not. A leader that is cut off may already have a successor. */
    boolean isLeader();

    /** Whether this node is the leader and has applied all entries of earlier terms. */
    boolean isLeaderReady();

    /** False once the replica has closed, which it also does by itself if one of its threads fails. */
    boolean isAlive();

    /** The highest index that this node knows to be committed, or -1. */
    long commitIndex();

    /** The highest index whose commit the {@link RaftListener} has processed. */
    long appliedIndex();

    Membership membership();

    /**
     * Whether the replica is running and can campaign. It stays in the starting state until its log lists this node or a
     * leader confirms that this node is a member.
     */
    boolean isStarted();

    /** The leader known to this node, or null. */
    @Nullable
    String leaderId();

    /** The last entry of any kind, or the newest snapshot's last entry if the log is empty. */
    EntryId lastEntry();

    /** The last entry that this node knows to be committed and has on disk. */
    EntryId lastCommittedEntry();

    /** The last entry on disk, in the log or a snapshot. */
    EntryId lastFlushedEntry();

    /** The index of the first entry of {@code term} if the log ends in that term; otherwise the next index. */
    long firstIndexOf(long term);
}
