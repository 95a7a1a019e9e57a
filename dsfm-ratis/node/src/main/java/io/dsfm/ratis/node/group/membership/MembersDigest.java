package io.dsfm.ratis.node.group.membership;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.Sha256;
import java.util.HexFormat;
import java.util.List;

/** Fingerprints a member list, so that nodes that disagree about the membership refuse to work together. */
public final class MembersDigest {

    private MembersDigest() {}

    /**
     * Digests the ids, addresses and roles in order, exactly as configured: a host name and its IP address differ. HTTP
     * addresses are excluded, because nodes do not use them to reach each other.
     */
    public static String of(List<NodeConfig.Member> members) {
        StringBuilder text = new StringBuilder();
        for (NodeConfig.Member member : members) {
            String role = member.role() == NodeConfig.Role.VOTER ? "" : " " + member.role();
            text.append(member.node() + " " + member.raftAddress() + " " + member.clientAddress() + role + "\n");
        }
        return HexFormat.of().formatHex(Sha256.of(text.toString()).array());
    }
}
