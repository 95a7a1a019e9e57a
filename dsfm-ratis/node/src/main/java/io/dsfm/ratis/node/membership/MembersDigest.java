package io.dsfm.ratis.node.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.config.NodeConfig;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256").digest(text.toString().getBytes(UTF_8));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
