package io.dsfm.ratis.raft;

import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members of a group.
 *
 * @param index the index of the configuration entry, or {@link #OF_CONFIGURATION} if the members have never changed
 * @param voters in the same order on all nodes; during joint consensus, both the old and the new voters
 * @param observers the non-voting members: learners and observers
 */
public record MemberList(long index, List<Member> voters, List<Member> observers) {

    /** The index of a list that comes from the configuration files. */
    public static final long OF_CONFIGURATION = 0;

    public MemberList {
        voters = List.copyOf(voters);
        observers = List.copyOf(observers);
    }

    /** The members of a group that has had no membership change. */
    public static MemberList ofConfiguration(List<Member> members) {
        Map<Boolean, List<Member>> byVote =
                members.stream().collect(Collectors.partitioningBy(member -> member.role() == Role.VOTER));
        return new MemberList(OF_CONFIGURATION, byVote.get(true), byVote.get(false));
    }

    /** Whether the list comes from the log rather than from the configuration files. */
    public boolean isChanged() {
        return index != OF_CONFIGURATION;
    }

    /** Whether both lists have the same nodes, addresses and voting rights. */
    public boolean hasMembersOf(MemberList other) {
        return voters.equals(other.voters) && observers.equals(other.observers);
    }

    /** Whether both lists have the same nodes and voting rights, ignoring addresses. */
    public boolean hasNodesOf(MemberList other) {
        return ids(voters).equals(ids(other.voters)) && ids(observers).equals(ids(other.observers));
    }

    private static Set<String> ids(List<Member> members) {
        return members.stream().map(Member::node).collect(Collectors.toSet());
    }

    public List<String> voterIds() {
        return voters.stream().map(Member::node).toList();
    }

    /** Whether the node is a non-voting member. */
    public boolean isObserver(String node) {
        return !observers.isEmpty()
                && observers.stream().anyMatch(member -> member.node().equals(node));
    }

    public Optional<Member> find(String node) {
        return all().filter(member -> member.node().equals(node)).findFirst();
    }

    /** All members, voters first. */
    public Stream<Member> all() {
        return Stream.concat(voters.stream(), observers.stream());
    }
}
