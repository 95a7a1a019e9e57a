package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.Membership;
import io.dsfm.ratis.raft.storage.MemberPeers;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
 * A division's configuration. Only a membership change writes client addresses to it, so their presence shows that one
 * has happened.
 */
final class RatisMembers implements Membership {

    private final RatisReplica log;
    private final RaftServer.Division division;
    private final RaftConfiguration configuration;

    RatisMembers(RatisReplica log, RaftServer.Division division) {
        this.log = log;
        this.division = division;
        this.configuration = division.getRaftConf();
    }

    @Override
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

    @Override
    public boolean areFromLog() {
        return configuration.getLogEntryIndex() >= 0;
    }

    @Override
    public boolean areInForce() {
        // Order matters: if the entry is truncated and its index committed meanwhile, the last check fails.
        return !isJoint()
                && division.getRaftLog().getLastCommittedIndex() >= configuration.getLogEntryIndex()
                && configuration.equals(division.getRaftConf());
    }

    @Override
    public boolean areCurrent() {
        return division.getRaftConf() == configuration;
    }

    @Override
    public boolean areVotersChanging() {
        return isJoint() && !names(configuration.getPreviousPeers()).equals(names(configuration.getCurrentPeers()));
    }

    @Override
    public List<String> votersInForce() {
        return names(isJoint() ? configuration.getPreviousPeers() : configuration.getCurrentPeers());
    }

    @Override
    public List<String> votersNext() {
        return names(configuration.getCurrentPeers());
    }

    private static List<String> names(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).sorted().toList();
    }

    private boolean isJoint() {
        return !configuration.getPreviousPeers().isEmpty();
    }

    @Override
    public boolean willHave(String node) {
        RaftPeerId id = RaftPeerId.valueOf(node);
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> configuration.getCurrentPeers(role).stream())
                .anyMatch(peer -> peer.getId().equals(id));
    }

    @Override
    public boolean hasOrWillHave(String node) {
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> configuration.getAllPeers(role).stream())
                .anyMatch(peer -> peer.getId().toString().equals(node));
    }

    /** Whether the entry lists the node in its old or new configuration. */
    static boolean hasOrWillHave(RaftConfigurationProto entry, String node) {
        return Stream.of(
                        entry.getPeersList(),
                        entry.getListenersList(),
                        entry.getOldPeersList(),
                        entry.getOldListenersList())
                .flatMap(List::stream)
                .anyMatch(peer -> peer.getId().toStringUtf8().equals(node));
    }

    @Override
    public CompletableFuture<Void> change(List<Member> voters, List<Member> observers) {
        return change(voters, observers, priority());
    }

    @Override
    public CompletableFuture<Void> describe(List<Member> voters, List<Member> observers) {
        // Ratis ignores a change that keeps the nodes and priorities. Toggling all priorities has no other effect.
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
        return members.stream()
                .map(member -> MemberPeers.peer(member, priority))
                .toList();
    }

    /** Sorted by id, so that all nodes agree on the order regardless of their configuration files. */
    private static List<Member> members(Collection<RaftPeer> peers, MemberList atStart) {
        return peers.stream()
                .flatMap(peer ->
                        isEmpty(peer.getClientAddress()) ? ofStart(peer, atStart) : Stream.of(MemberPeers.member(peer)))
                .sorted(Comparator.comparing(Member::node))
                .toList();
    }

    /** During the first membership change, the log has no addresses for a member that is being removed. */
    private static Stream<Member> ofStart(RaftPeer peer, MemberList atStart) {
        return atStart.all().filter(member -> member.node().equals(peer.getId().toString()));
    }

    private static boolean isEmpty(@Nullable String address) {
        return address == null || address.isEmpty();
    }
}
