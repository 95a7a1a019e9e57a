package io.dsfm.ratis.node.log;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of the Raft configuration in this node's log, committed or not, and the requests that change it.
 * Only a membership change writes client addresses to the configuration, so their presence shows that one has happened.
 *
 * <p>Threading: any thread. Only a change blocks, as described in {@link AdminRequest}.
 */
public final class RatisMembers {

    private final RatisLog log;
    private final RaftServer.Division division;
    private final RaftConfiguration configuration;

    private RatisMembers(RatisLog log) {
        this.log = log;
        this.division = log.division();
        this.configuration = division.getRaftConf();
    }

    public static RatisMembers of(RatisLog log) {
        return new RatisMembers(log);
    }

    /** The members, or {@code atStart} if the log has no membership change. */
    public MemberList list(MemberList atStart) {
        boolean isChanged = configuration.getAllPeers().stream().anyMatch(peer -> !isEmpty(peer.getClientAddress()));
        if (!isChanged) {
            return atStart;
        }
        List<Member> voters = members(configuration.getAllPeers(), atStart);
        List<Member> observers = members(configuration.getCurrentPeers(RaftPeerRole.LISTENER), atStart).stream()
                .filter(member -> !voters.contains(member))
                .toList();
        return new MemberList(configuration.getLogEntryIndex(), voters, observers);
    }

    /** Whether the configuration comes from a log entry rather than from startup settings. */
    public boolean areFromLog() {
        return configuration.getLogEntryIndex() >= 0;
    }

    /** Whether the configuration is committed, not joint, and still current. */
    public boolean areInForce() {
        // Order matters: if the entry is truncated and its index committed meanwhile, the last check fails.
        return !isJoint()
                && division.getRaftLog().getLastCommittedIndex() >= configuration.getLogEntryIndex()
                && configuration.equals(division.getRaftConf());
    }

    /** Whether this is still the log's newest configuration. */
    public boolean areCurrent() {
        return division.getRaftConf() == configuration;
    }

    /** Whether the group is in joint consensus between two different sets of voters. */
    public boolean areVotersChanging() {
        return isJoint() && !ids(configuration.getPreviousPeers()).equals(ids(configuration.getCurrentPeers()));
    }

    /** The voters; during joint consensus, the old ones. */
    public List<String> votersInForce() {
        return names(isJoint() ? configuration.getPreviousPeers() : configuration.getCurrentPeers());
    }

    /** The voters; during joint consensus, the new ones. */
    public List<String> votersNext() {
        return names(configuration.getCurrentPeers());
    }

    private static List<String> names(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).sorted().toList();
    }

    private boolean isJoint() {
        return !configuration.getPreviousPeers().isEmpty();
    }

    /** Whether the node is a member once any change in progress completes. */
    public boolean willHave(String node) {
        RaftPeerId id = RaftPeerId.valueOf(node);
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> configuration.getCurrentPeers(role).stream())
                .anyMatch(peer -> peer.getId().equals(id));
    }

    /** Whether the node is in the old or the new configuration. */
    public boolean hasOrWillHave(String node) {
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> configuration.getAllPeers(role).stream())
                .anyMatch(peer -> peer.getId().toString().equals(node));
    }

    /** Whether the entry lists the node in its old or new configuration. */
    public static boolean hasOrWillHave(RaftConfigurationProto entry, String node) {
        return Stream.of(
                        entry.getPeersList(),
                        entry.getListenersList(),
                        entry.getOldPeersList(),
                        entry.getOldListenersList())
                .flatMap(List::stream)
                .anyMatch(peer -> peer.getId().toStringUtf8().equals(node));
    }

    /** Whether Ratis runs this node as a non-voting member. */
    public boolean isListener() {
        return division.getInfo().getCurrentRole() == RaftPeerRole.LISTENER;
    }

    /**
     * Changes the members, provided that this node leads and this view is still current (compare-and-set). Completes
     * when the change is committed, by which time a new node has almost caught up. Fails with Ratis's exception.
     */
    public CompletableFuture<Void> change(List<Member> voters, List<Member> observers) {
        return change(voters, observers, priority());
    }

    /**
     * Changes only the members' attributes, such as addresses. Ratis ignores a change that keeps the same nodes and
     * priorities, so this toggles every priority, which has no effect because they stay equal.
     */
    public CompletableFuture<Void> describe(List<Member> voters, List<Member> observers) {
        return change(voters, observers, priority() == 0 ? 1 : 0);
    }

    private int priority() {
        return configuration.getCurrentPeers().iterator().next().getPriority();
    }

    private CompletableFuture<Void> change(List<Member> voters, List<Member> observers, int priority) {
        SetConfigurationRequest request = new SetConfigurationRequest(
                log.clientId(),
                log.server().getId(),
                division.getMemberId().getGroupId(),
                log.nextCallId(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(List.copyOf(configuration.getAllPeers()))
                        .setListenersInCurrentConf(List.copyOf(configuration.getAllPeers(RaftPeerRole.LISTENER)))
                        .setServersInNewConf(peers(voters, priority))
                        .setListenersInNewConf(peers(observers, priority))
                        .build());
        return AdminRequest.send(() -> log.server().setConfigurationAsync(request));
    }

    private static List<RaftPeer> peers(List<Member> members, int priority) {
        return members.stream().map(member -> peer(member, priority)).toList();
    }

    private static RaftPeer peer(Member member, int priority) {
        RaftPeer.Builder peer = RaftPeer.newBuilder()
                .setId(RaftPeerId.valueOf(member.node()))
                .setPriority(priority)
                .setStartupRole(member.role() == Role.OBSERVER ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
                .setAddress(member.raftAddress().toString())
                .setClientAddress(member.clientAddress().toString());
        HostPort http = member.httpAddress();
        return (http == null ? peer : peer.setAdminAddress(http.toString())).build();
    }

    /** Sorted by id, so that all nodes agree on the order regardless of their configuration files. */
    private static List<Member> members(Collection<RaftPeer> peers, MemberList atStart) {
        return peers.stream()
                .flatMap(peer -> isEmpty(peer.getClientAddress()) ? ofStart(peer, atStart) : Stream.of(member(peer)))
                .sorted(Comparator.comparing(Member::node))
                .toList();
    }

    /** During the first membership change, the log has no addresses for a member that is being removed. */
    private static Stream<Member> ofStart(RaftPeer peer, MemberList atStart) {
        return atStart.all().filter(member -> member.node().equals(peer.getId().toString()));
    }

    private static Member member(RaftPeer peer) {
        return new Member(
                peer.getId().toString(),
                HostPort.parse(peer.getAddress()),
                HostPort.parse(peer.getClientAddress()),
                isEmpty(peer.getAdminAddress()) ? null : HostPort.parse(peer.getAdminAddress()),
                peer.getStartupRole() == RaftPeerRole.LISTENER ? Role.OBSERVER : Role.VOTER);
    }

    private static Set<RaftPeerId> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(RaftPeer::getId).collect(Collectors.toSet());
    }

    private static boolean isEmpty(@Nullable String address) {
        return address == null || address.isEmpty();
    }
}
