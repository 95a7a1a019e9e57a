package io.dsfm.ratis.node.group.membership;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.Member;
import io.dsfm.ratis.raft.MemberList;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node's current view of the group's members.
 *
 * <p>Threading: any thread; {@link #onList} by one thread at a time.
 */
public final class Members {

    private final MemberList configured;
    private final @Nullable MemberList persisted;
    /** Whether the node started with the configured members rather than the persisted ones. */
    private final boolean isOfConfiguration;

    private final Set<String> seen = new ConcurrentSkipListSet<>();
    private final MemberList atStart;
    private volatile MemberList list;
    /** The ids in {@link #list}, which every tick asks for. */
    private volatile Ids ids;
    /** The voters before and after the change in progress. Equal when there is no change. */
    private volatile List<String> inForce;

    private volatile List<String> next;

    private record Ids(List<String> voters, List<String> all) {

        static Ids of(MemberList list) {
            return new Ids(
                    list.voterIds(), list.all().map(NodeConfig.Member::node).toList());
        }
    }

    /**
     * Creates the view at startup.
     *
     * @param members the configured members
     * @param persisted the persisted list: the group's own, or the configuration with which the node first
     *     participated; null if there is none
     */
    public Members(List<NodeConfig.Member> members, @Nullable MemberList persisted) {
        this.configured = MemberList.ofConfiguration(members);
        this.persisted = persisted;
        this.isOfConfiguration = persisted == null || !persisted.isChanged() && persisted.hasNodesOf(configured);
        this.atStart = isOfConfiguration ? configured : persisted;
        this.list = atStart;
        this.ids = Ids.of(atStart);
        this.inForce = atStart.voterIds();
        this.next = inForce;
        allKnown().forEach(member -> seen.add(member.node()));
    }

    /**
     * Returns a warning if the configuration does not list exactly the group's voters plus this node, otherwise null.
     * This matters because a node that loses its disk computes quorums from its configuration.
     */
    public @Nullable String difference(String self) {
        MemberList now = list;
        if (!now.isChanged() && isOfConfiguration) {
            return null;
        }
        boolean mayVote = now.observers().stream()
                .noneMatch(member -> member.node().equals(self) && member.role() == NodeConfig.Role.OBSERVER);
        List<String> own =
                (mayVote ? votersAnd(self) : voters()).stream().sorted().toList();
        List<String> listed = configured.voterIds().stream().sorted().toList();
        if (!listed.equals(own)) {
            return "this node's configuration lists the members " + listed + ", but the group's voters"
                    + (mayVote ? ", with this node," : "") + " are " + own
                    + ": update the file, or change the group with 'dsfm member'";
        }
        List<String> moved = now.voters().stream()
                .filter(member -> configured.all().noneMatch(other -> hasSameAddresses(member, other)))
                .map(NodeConfig.Member::node)
                .toList();
        return moved.isEmpty()
                ? null
                : "this node's configuration and the group have different addresses for " + moved
                        + ": update the file, or change the group's addresses with 'dsfm member set'";
    }

    private static boolean hasSameAddresses(NodeConfig.Member one, NodeConfig.Member other) {
        return one.node().equals(other.node())
                && one.raftAddress().equals(other.raftAddress())
                && one.clientAddress().equals(other.clientAddress());
    }

    /**
     * Whether the configuration is the only source of members so far. If not, other nodes may have different
     * configurations or may still be at earlier addresses.
     */
    boolean usesConfigurationOnly() {
        return !list.isChanged() && (persisted == null || persisted.hasMembersOf(configured));
    }

    /** Returns the list persisted by an earlier run, or null. */
    @Nullable
    MemberList persisted() {
        return persisted;
    }

    /** Returns the members from all sources. A node may be at any of these addresses, e.g. after all nodes moved. */
    Stream<NodeConfig.Member> allKnown() {
        Stream<NodeConfig.Member> before = persisted == null ? Stream.empty() : persisted.all();
        return Stream.concat(list.all(), Stream.concat(configured.all(), before));
    }

    MemberList atStart() {
        return atStart;
    }

    public MemberList list() {
        return list;
    }

    /**
     * Updates the view from the log.
     *
     * @param votedBefore the old voters during a change, otherwise the current voters
     * @param voteNext the new voters during a change, otherwise the current voters
     */
    void onList(MemberList named, List<String> votedBefore, List<String> voteNext) {
        ids = Ids.of(named);
        seen.addAll(ids.all());
        list = named;
        inForce = votedBefore;
        next = voteNext;
    }

    /**
     * Whether a node may hold the only copy of covered but uncommitted results. False for a non-voter, which cannot be
     * elected. Also false during a change of voters: coverage is suspended, and entries covered earlier commit first.
     */
    public boolean mayHoldCovered(String node) {
        return inForce.equals(next) && next.contains(node);
    }

    /**
     * Whether a node is a voter once any change completes. Ratis closes a division that campaigns without being one.
     */
    public boolean willVote(String node) {
        return next.contains(node);
    }

    /** Returns the voters' ids, in the same order on all nodes. */
    public List<String> voters() {
        return ids.voters();
    }

    /** Returns the ids of all members except {@code self}, voters first. */
    public List<String> others(String self) {
        List<String> others = new ArrayList<>(ids.all());
        others.remove(self);
        return others;
    }

    public List<String> votersAnd(String self) {
        List<String> voters = new ArrayList<>(voters());
        if (!voters.contains(self)) {
            voters.add(self);
        }
        return voters;
    }

    /** Returns the version to attach to replies, or null if the membership has never changed. */
    public @Nullable MembershipVersion version() {
        return list.isChanged() ? ownVersion() : null;
    }

    /** Whether a reply's sender may know of results that were covered by voters which this node does not poll. */
    public boolean isBeyond(@Nullable MembershipVersion reported) {
        return reported != null && reported.isBeyond(ownVersion(), next);
    }

    public boolean isOutdated(@Nullable MembershipVersion reported) {
        return reported != null && reported.isNewerThan(ownVersion());
    }

    private MembershipVersion ownVersion() {
        MemberList known = list;
        return MembershipVersion.of(known.index(), known.voterIds(), inForce);
    }

    /** Returns the leader's id and client address, or an empty message if {@code node} is null or unknown. */
    public Leader leader(@Nullable String node) {
        return list.all()
                .filter(member -> member.node().equals(node))
                .map(member -> Leader.newBuilder()
                        .setNode(member.node())
                        .setClientAddress(member.clientAddress().toString())
                        .build())
                .findFirst()
                .orElse(Leader.getDefaultInstance());
    }

    /** Returns the non-members that were members during this run, or that the configuration lists. */
    public List<String> former() {
        return seen.stream().filter(node -> !contains(node)).toList();
    }

    public boolean contains(String node) {
        return ids.all().contains(node);
    }

    public List<Member> all() {
        return list.all()
                .map(member -> Member.newBuilder()
                        .setNode(member.node())
                        .setClientAddress(member.clientAddress().toString())
                        .build())
                .toList();
    }

    @Override
    public String toString() {
        return ids.all().toString();
    }
}
