package io.dsfm.ratis.node.group.membership;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.node.release.ReleaseAgent;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.Membership;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.raft.RaftStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the configuration entries in the log, and decides when to suspend coverage and to disable elections.
 *
 * <p>Threading: any thread; synchronized.
 *
 * <p>Invariant: a leader computes coverage only from the voters of a committed configuration. Only a leader changes the
 * voters, and it suspends coverage first ({@link #onVotersChange}). A new leader that inherits a change finds it in its
 * log.
 */
public final class MembershipTracker {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipTracker.class);

    private final String self;
    private final MemberListStore store;
    private final Members members;
    private final Raft log;
    private final MembershipPublisher publisher;
    private final ReleaseAgent release;
    private final JoinCoordinator join;
    /** The voters from which coverage is computed. */
    private List<String> counted;

    private boolean isCounting = true;
    /** Completes once the release thread has suspended coverage. */
    private CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);
    /** Whether this node, as leader, is changing the voters or is about to. */
    private boolean isChangingVoters;
    /** The node that this leader is adding or moving to a new address. */
    private @Nullable Member newcomer;

    /** Nodes that this node has tried to add and that are not members. */
    private final Set<String> tried = new HashSet<>();

    /** Whether the log has listed this node as a member during this run, even if a later entry removes it. */
    private boolean isKnownAsMember;

    private boolean shouldCampaign;
    /** The configuration that was last processed completely, or null if work remains. */
    private @Nullable Membership settled;

    public MembershipTracker(
            NodeConfig config,
            Path directory,
            Members members,
            Raft log,
            MembershipPublisher publisher,
            ReleaseAgent release,
            JoinCoordinator join) {
        this.join = join;
        this.shouldCampaign = !join.isRejoining(); // as Ratis is started
        this.self = config.node();
        this.store = new MemberListStore(directory, members.persisted());
        this.members = members;
        this.log = log;
        this.publisher = publisher;
        this.release = release;
        this.counted = sorted(members.voters());
        publisher.publishAddresses(newcomer);
        publisher.publishVoters();
    }

    private static List<String> sorted(List<String> nodes) {
        return nodes.stream().sorted().toList();
    }

    /** Called once Ratis has started. Disables elections on a new node, whose old log may list it as a voter. */
    public synchronized void onLogOpen() {
        if (join.isNew()) {
            follow();
        }
    }

    /** Like {@link #follow}, but cheap when the configuration is unchanged and no change is in progress. */
    public synchronized void followIfChanged() {
        if (settled == null || !settled.areCurrent()) {
            follow();
        }
    }

    /** Applies the latest configuration in the log. */
    public synchronized void follow() {
        settled = null;
        // Read in this order, so that the configuration is at least as new as both entries.
        EntryId committed = log.lastCommittedEntry();
        EntryId last = log.lastEntry();
        Membership configuration = log.membership();
        if (join.isStale(last) || join.isRejoining()) {
            setEnabled(false);
            return;
        }
        MemberList list = configuration.list(members.atStart());
        isKnownAsMember |= configuration.areFromLog() && configuration.hasOrWillHave(self);
        boolean hasChanged = !list.hasMembersOf(members.list());
        members.onList(
                list,
                list.isChanged() ? configuration.votersInForce() : list.voterIds(),
                list.isChanged() ? configuration.votersNext() : list.voterIds());
        if (hasChanged) {
            LOG.info(
                    "group membership changed: node={}, voting={}, others={}, index={}",
                    self,
                    list.voterIds(),
                    list.observers().stream().map(Member::node).toList(),
                    list.index());
            tried.removeIf(members::contains);
            publisher.onMembersChanged();
        }
        publisher.publishAddresses(newcomer);
        List<String> voters = sorted(list.voterIds());
        boolean isInForce = configuration.areInForce();
        if (isChangingVoters || configuration.areVotersChanging() || !isInForce && !voters.equals(counted)) {
            stopCounting();
        } else if (!isCounting || !voters.equals(counted)) {
            isCounting = true;
            counted = voters;
            release.onVoters(voters, voters.indexOf(self));
        }
        if (isInForce && configuration.areFromLog()) {
            store.store(list);
            if (join.isNew() && configuration.willHave(self)) {
                store.awaitWritten(); // otherwise a restart would take its configuration for the members
                join.onMember(committed);
            }
        }
        updateElections(configuration, list);
        boolean isSteady = isInForce && isCounting && !isChangingVoters && newcomer == null;
        settled = isSteady && !join.isNew() ? configuration : null;
    }

    /** Uses the {@link ReportedVoters} until this node has rejoined, and follows its log again. */
    synchronized void onReported(MemberList list) {
        members.onList(list, list.voterIds(), list.voterIds());
        publisher.onMembersChanged();
        publisher.publishAddresses(newcomer);
    }

    private void stopCounting() {
        if (isCounting) {
            isCounting = false;
            stopped = release.onVotersChange();
        }
    }

    /** Suspends coverage before a change of voters. Completes once only committed results are released. */
    synchronized CompletableFuture<Void> onVotersChange() {
        isChangingVoters = true;
        stopCounting();
        return stopped;
    }

    /** Ends this node's change of voters, successful or not. The log determines the outcome. */
    synchronized void onVotersChanged() {
        isChangingVoters = false;
        follow();
    }

    /** Connects ahead of a change to a new node, or to a member's new address. Pass null once the change is over. */
    synchronized void expect(@Nullable Member node) {
        newcomer = node;
        if (node != null && !members.contains(node.node())) {
            tried.add(node.node());
        }
        follow();
    }

    /** Whether, in the leader's view, a node has never been a voter and so cannot have lost a vote. */
    public synchronized boolean isNew(String node) {
        boolean isBeingAdded = newcomer != null && newcomer.node().equals(node) && !members.contains(node);
        return isBeingAdded || members.list().isObserver(node);
    }

    /** Whether, in the leader's view, a node's removal has committed. */
    public synchronized boolean hasRemoved(String node) {
        Membership configuration = log.membership();
        return members.list().isChanged()
                && configuration.areInForce()
                && !configuration.willHave(node)
                && !tried.contains(node);
    }

    /** Whether this node is still being added. It may have been a member before its data was deleted. */
    public boolean isNew() {
        return join.isNew();
    }

    /**
     * Whether the group counts this node as a voter. A new node's own file lists it as one. That list is still in use
     * between the commit of its addition, which Ratis reports on another thread, and the next {@link #follow}.
     */
    public boolean isVoter() {
        if (join.isNew()) {
            return false;
        }
        MemberList list = members.list();
        return (list.isChanged() || !join.isAdded()) && !list.isObserver(self);
    }

    /**
     * Whether a leader's report that the configuration at {@code index} excludes this node means that it was removed.
     * It does not if the node is still being added, or a later configuration includes it again.
     */
    public synchronized boolean wasRemovedBy(long index) {
        if (join.isNew()) {
            return false;
        }
        Membership configuration = log.membership();
        MemberList atStart = members.atStart();
        boolean isInLog = configuration.areFromLog() && configuration.hasOrWillHave(self);
        boolean wasStoredAsMember = atStart.isChanged() && atStart.find(self).isPresent();
        boolean wasMember = isKnownAsMember || join.isAdded() || isInLog || wasStoredAsMember;
        boolean isMemberAgain = configuration.areInForce()
                && configuration.willHave(self)
                && configuration.list(atStart).index() > index;
        return wasMember && !isMemberAgain;
    }

    /** Whether coverage is suspended for a change of voters, so that only committed results are released. */
    synchronized boolean areVotersChanging() {
        return !isCounting;
    }

    /** Rewrites the members' file if it is damaged or missing, and returns whether it was. May block. */
    public boolean repairFile() throws IOException {
        return store.repair();
    }

    /** Waits until the members' file is written. */
    public void close() {
        store.close();
    }

    /**
     * Disables elections on a non-voter. Ratis makes a node a listener only at startup, and treats it as a voter
     * whenever the log says so, as it does while a former voter replays old entries. Such a node would be closed if it
     * campaigned, or would elect itself if the old configuration had no other voter.
     */
    private void updateElections(Membership configuration, MemberList list) {
        boolean hasVote = join.isNew() ? list.voterIds().contains(self) : !list.isObserver(self);
        hasVote &= !join.isAlone() || join.isParticipating(); // an empty lone voter would elect itself
        // During its own removal, Ratis would close the division, although the removal may never commit.
        hasVote &= configuration.votersNext().contains(self);
        // If elected during its own promotion, this node would count as its own follower, one that never replies.
        hasVote &= !configuration.areVotersChanging()
                || configuration.votersInForce().contains(self);
        setEnabled(hasVote || log.role() == RaftStatus.Role.LISTENER);
    }

    private void setEnabled(boolean should) {
        if (should != shouldCampaign) {
            shouldCampaign = should;
            // A listener never campaigns, and must be able to once promoted.
            log.elections().setEnabled(should);
        }
    }

    /** Whether this node should start an election when its election timeout expires. */
    public synchronized boolean shouldCampaign() {
        return shouldCampaign;
    }
}
