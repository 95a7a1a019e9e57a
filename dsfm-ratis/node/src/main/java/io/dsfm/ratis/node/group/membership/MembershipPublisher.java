package io.dsfm.ratis.node.group.membership;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.LeaderLease;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Passes the current members to the parts of the node that count or contact them.
 *
 * <p>Threading: called under the lock of {@link MembershipTracker}.
 */
public final class MembershipPublisher {

    private final String self;
    private final Members members;
    private final PeerNetwork network;
    private final RecoveryState recovery;
    private final LeaderLease lease;
    private final FollowerTracker followers;
    private final Runnable notifyClients;
    private Map<String, List<InetSocketAddress>> reached = Map.of();

    /** Creates the publisher. {@code notifyClients} must not block. */
    public MembershipPublisher(
            String self,
            Members members,
            PeerNetwork network,
            RecoveryState recovery,
            LeaderLease lease,
            FollowerTracker followers,
            Runnable notifyClients) {
        this.self = self;
        this.members = members;
        this.network = network;
        this.recovery = recovery;
        this.lease = lease;
        this.followers = followers;
        this.notifyClients = notifyClients;
    }

    void onMembersChanged() {
        publishVoters();
        notifyClients.run();
    }

    void publishVoters() {
        List<String> voters = members.voters();
        recovery.onVoters(members.votersAnd(self), self);
        followers.onVoters(voters);
        Set<String> others = new HashSet<>(voters);
        others.remove(self);
        lease.onVoters(others);
    }

    /** Updates the network's peers. The network uses the configuration as long as there is no other source. */
    void publishAddresses(@Nullable Member newcomer) {
        Map<String, List<InetSocketAddress>> others = new LinkedHashMap<>();
        Stream.concat(Stream.ofNullable(newcomer), members.allKnown())
                .filter(member -> !member.node().equals(self))
                .filter(member -> members.contains(member.node()) || member.equals(newcomer))
                .forEach(member -> {
                    List<InetSocketAddress> known = others.computeIfAbsent(member.node(), node -> new ArrayList<>());
                    InetSocketAddress address = address(member.raftAddress());
                    if (!known.contains(address)) {
                        known.add(address);
                    }
                });
        boolean hasChanged = newcomer != null || !members.usesConfigurationOnly() || !reached.isEmpty();
        if (hasChanged && !others.equals(reached)) {
            reached = others;
            network.onMembers(others);
        }
    }

    /** Returns an unresolved address, so that each connection looks it up again: a host name may change its IP. */
    public static InetSocketAddress address(HostPort there) {
        return InetSocketAddress.createUnresolved(there.host(), there.port());
    }
}
