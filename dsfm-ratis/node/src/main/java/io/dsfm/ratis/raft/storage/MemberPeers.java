package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** How a configuration entry stores a member, from the first membership change on. */
public final class MemberPeers {

    private MemberPeers() {}

    public static RaftPeer peer(Member member, int priority) {
        RaftPeer.Builder peer = RaftPeer.newBuilder()
                .setId(RaftPeerId.valueOf(member.node()))
                .setPriority(priority)
                .setStartupRole(member.role() == Role.OBSERVER ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
                .setAddress(member.raftAddress().toString())
                .setClientAddress(member.clientAddress().toString());
        HostPort http = member.httpAddress();
        return (http == null ? peer : peer.setAdminAddress(http.toString())).build();
    }

    /** Throws {@link IllegalArgumentException} if an address is missing or malformed. */
    public static Member member(RaftPeer peer) {
        String http = peer.getAdminAddress();
        return new Member(
                peer.getId().toString(),
                HostPort.parse(peer.getAddress()),
                HostPort.parse(peer.getClientAddress()),
                http == null || http.isEmpty() ? null : HostPort.parse(http),
                peer.getStartupRole() == RaftPeerRole.LISTENER ? Role.OBSERVER : Role.VOTER);
    }
}
