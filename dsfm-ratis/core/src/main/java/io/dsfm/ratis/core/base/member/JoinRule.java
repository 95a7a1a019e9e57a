package io.dsfm.ratis.core.base.member;

import io.dsfm.ratis.core.base.log.EntryId;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a node with an empty data directory starts to participate. The node may belong to a brand-new group, or
 * it may have lost its disk, and with it its votes and the entries it acknowledged. Raft's safety depends on both, so
 * until it knows which case applies the node neither votes nor accepts entries.
 *
 * <p>The node polls all other members in rounds until one of these applies:
 *
 * <ul>
 *   <li><b>Bootstrap.</b> A majority, including this node, is empty at the same time, and no node reports data. A
 *       minority that lost its disks can never meet this condition. Each node must reply in two consecutive rounds,
 *       which proves that all were empty at one instant. Nodes that were seen empty before that instant count as
 *       founders too. The caller can demand all members, or forbid bootstrapping ({@link Founders}).
 *   <li><b>Start fresh.</b> Another node counted this node's current directory id when it bootstrapped the group, or
 *       the leader vouches that this node is a new member. This node has acknowledged nothing, so it has lost nothing.
 *   <li><b>Rejoin.</b> The leader has replied, and the replies intersect every quorum that this node can have been
 *       part of; or there is no leader and all other nodes have replied twice. The node adopts the highest term as if
 *       it had voted in it, and votes only for logs at least as up to date as the replies ({@code VoteRule}).
 * </ul>
 *
 * <p>Threading: one thread at a time.
 *
 * <p>Source: Raft §5.2, §5.4; Viewstamped Replication Revisited §4.3, which explains why the leader must reply.
 */
public class JoinRule {

    /** Which members must be empty for this node to bootstrap the group. */
    public enum Founders {
        /** The node must not bootstrap the group. */
        FORBIDDEN,
        ALL,
        /** A majority, once the caller has waited for the others. */
        MAJORITY
    }

    /** How the node starts to participate. */
    public sealed interface Decision {}

    /**
     * Participate as a node that has lost nothing.
     *
     * @param identity the group id, or {@link JoinState#NO_IDENTITY}
     * @param founders directory ids of the nodes that bootstrap the group; empty if other nodes already have
     */
    public record Bootstrap(long identity, Set<Long> founders) implements Decision {}

    /**
     * Participate as a node that has lost all its state.
     *
     * @param identity the group id, or {@link JoinState#NO_IDENTITY}
     * @param term the highest term in which the node may have voted
     * @param floor upper bound on the entries that the node may have acknowledged and that can still count
     */
    public record Rejoin(long identity, long term, EntryId floor) implements Decision {}

    /**
     * Another node's reply to a poll.
     *
     * @param identity the responder's group id
     * @param countedRequester whether the responder vouches that the polling node has never voted: it counted that
     *     node's current directory id at bootstrap, or is a leader that is adding the node
     * @param last the last entry in the responder's log, of any kind
     * @param isLeader whether the responder is the leader of {@code term}
     */
    public record Reply(
            JoinStatus status,
            long directoryId,
            long identity,
            boolean countedRequester,
            long term,
            EntryId last,
            boolean isLeader) {}

    private final int self;
    private final JoinState own;
    /** Replies of the previous and the current round, by node; null where there is none. */
    private @Nullable Reply[] previous;

    private @Nullable Reply[] current;
    /** Whether each node last reported data. Kept across rounds, because a node may miss some. */
    private final boolean[] hasData;
    /** The directory id with which each node last reported being empty, or 0. */
    private final long[] emptyIds;
    /** The same, as of the start of the current round. */
    private long[] emptyIdsBefore;
    /** Whether the group has had members other than those polled, which proves that it already exists. */
    private boolean hasChangedMembers;

    private long pollId;

    /**
     * Creates the rule for one run of a node.
     *
     * @param self this node's index among the {@code nodes} members
     * @param firstPollId a poll id that no earlier run has used
     */
    public JoinRule(int nodes, int self, JoinState own, long firstPollId) {
        this.self = self;
        this.own = own;
        this.pollId = firstPollId;
        this.previous = new Reply[nodes];
        this.current = new Reply[nodes];
        this.hasData = new boolean[nodes];
        this.emptyIds = new long[nodes];
        this.emptyIdsBefore = new long[nodes];
    }

    public long pollId() {
        return pollId;
    }

    public void onReply(int node, long repliedPollId, Reply reply) {
        hasData[node] = reply.status != JoinStatus.NEW;
        emptyIds[node] = hasData[node] ? 0 : reply.directoryId;
        if (repliedPollId == pollId && node != self) {
            current[node] = reply;
        }
    }

    /** Records that a node has data although it sent no usable reply, for example because it rejects this node. */
    public void onData(int node) {
        hasData[node] = true;
    }

    /** Records that the group has or had other members. The polled nodes must then never bootstrap it. */
    public void onOtherMembers() {
        hasChangedMembers = true;
    }

    /**
     * Returns the decision, or null if the node must keep polling.
     *
     * @param isSettled whether the node has polled long enough that any election in which it voted before losing its
     *     disk is over, and nodes started at the same time are up
     */
    public @Nullable Decision decide(boolean isSettled, Founders required) {
        for (Reply reply : current) {
            boolean isFounded = reply != null && reply.status == JoinStatus.FULL && reply.countedRequester;
            if (isFounded && own.status() == JoinStatus.NEW) {
                return new Bootstrap(reply.identity, Set.of());
            }
        }
        int replies = count(current, null);
        boolean isComplete = replies == current.length - 1;
        if (!isComplete && !isSettled) {
            return null;
        }
        Decision decision = rejoinWithLeader();
        if (decision == null && required != Founders.FORBIDDEN) {
            decision = bootstrapIfEmpty(required == Founders.ALL ? current.length : majority());
        }
        // A lone empty node has nobody to rejoin: it would lead a new group.
        boolean isAloneAndEmpty = current.length == 1 && own.status() == JoinStatus.NEW;
        if (decision == null && isComplete && !isAloneAndEmpty) {
            decision = rejoinWithoutLeader();
        }
        boolean mayBootstrap = required == Founders.MAJORITY && count(current, JoinStatus.NEW) + 1 >= majority();
        if (decision == null && (isComplete || mayBootstrap)) {
            emptyIdsBefore = emptyIds.clone();
            previous = current;
            current = new Reply[current.length];
            pollId++;
        }
        return decision;
    }

    /** Whether all nodes have replied, and so many others have lost data too that the rest cannot elect a leader. */
    public boolean lacksIntactMajority() {
        int lost = 1;
        for (int node = 0; node < current.length; node++) {
            Reply reply = lastReply(node);
            if (node != self && (reply == null || reply.isLeader)) {
                return false;
            }
            lost += reply != null && reply.status != JoinStatus.FULL ? 1 : 0;
        }
        return lost > 1 && current.length - lost < majority();
    }

    private @Nullable Decision rejoinWithLeader() {
        Reply leader = null;
        for (Reply reply : current) {
            boolean isLeader = reply != null && reply.isLeader;
            if (isLeader && (leader == null || reply.term > leader.term)) {
                leader = reply;
            }
        }
        if (leader == null || leader.status != JoinStatus.FULL) {
            return null;
        }
        int full = 0;
        for (Reply reply : current) {
            if (reply != null
                    && reply.status == JoinStatus.FULL
                    && JoinState.isSameGroup(reply.identity, leader.identity)) {
                if (reply.term > leader.term) {
                    return null; // a newer leader may exist
                }
                full++;
            }
        }
        return full >= needed() ? new Rejoin(leader.identity, leader.term, leader.last) : null;
    }

    /** Returns how many other nodes must reply to intersect every quorum. */
    int needed() {
        return current.length - majority() + 1;
    }

    private @Nullable Decision bootstrapIfEmpty(int needed) {
        if (own.status() != JoinStatus.NEW || hasChangedMembers) {
            return null;
        }
        Set<Long> founders = new HashSet<>();
        founders.add(own.directoryId());
        for (int node = 0; node < current.length; node++) {
            Reply reply = current[node];
            Reply earlier = previous[node];
            if (hasData[node]) {
                return null;
            }
            boolean wasEmpty = earlier != null && earlier.status == JoinStatus.NEW;
            if (reply != null && wasEmpty && earlier.directoryId == reply.directoryId) {
                founders.add(reply.directoryId);
            }
        }
        if (founders.size() < needed) {
            return null;
        }
        // A slow node that is left out could only rejoin, for which it needs a leader and most of the founders.
        Arrays.stream(emptyIdsBefore).filter(id -> id != 0).forEach(founders::add);
        return new Bootstrap(JoinState.NO_IDENTITY, founders);
    }

    private @Nullable Decision rejoinWithoutLeader() {
        long identity = JoinState.NO_IDENTITY;
        long term = 0;
        EntryId newest = EntryId.NONE;
        for (int node = 0; node < current.length; node++) {
            if (node == self) {
                continue;
            }
            Reply reply = current[node];
            Reply earlier = previous[node];
            boolean isFull = reply != null
                    && earlier != null
                    && reply.status == JoinStatus.FULL
                    && earlier.status == JoinStatus.FULL
                    && JoinState.isSameGroup(identity, reply.identity);
            if (!isFull) {
                return null;
            }
            identity = identity == JoinState.NO_IDENTITY ? reply.identity : identity;
            term = Math.max(term, reply.term);
            newest = EntryId.newest(newest, EntryId.newest(earlier.last, reply.last));
        }
        return new Rejoin(identity, term, newest);
    }

    int majority() {
        return current.length / 2 + 1;
    }

    private static int count(@Nullable Reply[] replies, @Nullable JoinStatus status) {
        int count = 0;
        for (Reply reply : replies) {
            count += reply != null && (status == null || reply.status == status) ? 1 : 0;
        }
        return count;
    }

    /** Returns a node's reply from this round or the previous one, or null. */
    public @Nullable Reply lastReply(int node) {
        Reply reply = current[node];
        return reply == null ? previous[node] : reply;
    }
}
