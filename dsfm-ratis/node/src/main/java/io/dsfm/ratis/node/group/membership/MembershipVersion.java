package io.dsfm.ratis.node.group.membership;

import io.dsfm.ratis.proto.Peer;
import io.dsfm.statemachine.Digest64;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Identifies the membership that a reply's sender knows. It is appended to replies once the membership has changed,
 * because a recovering node must not count replies against an outdated list of voters.
 *
 * @param index the index of the configuration entry
 * @param digest a digest of the voters; during a change, of the old and new voters together
 * @param inForce a digest of the voters that may have covered results; during a change, the old voters
 */
public record MembershipVersion(long index, long digest, long inForce) {

    static MembershipVersion of(long index, List<String> voters, List<String> inForce) {
        return new MembershipVersion(index, digest(voters), digest(inForce));
    }

    private static long digest(List<String> nodes) {
        long digest = Digest64.EMPTY;
        for (String node : nodes.stream().sorted().toList()) {
            digest = Digest64.append(digest, digest(node));
        }
        return digest;
    }

    public static long digest(String node) {
        byte[] name = node.getBytes(StandardCharsets.UTF_8);
        return Digest64.append(Digest64.EMPTY, name, 0, name.length);
    }

    /** Whether the sender has a newer, different set of voters. */
    boolean isNewerThan(MembershipVersion own) {
        return digest != own.digest && index > own.index;
    }

    /**
     * Whether the sender may know of results covered by voters that this node has not polled.
     *
     * @param next this node's voters once the change that it knows of completes
     */
    boolean isBeyond(MembershipVersion own, List<String> next) {
        return index > own.index && inForce != own.digest && inForce != own.inForce && inForce != digest(next);
    }

    public Peer.Membership encode() {
        return Peer.Membership.newBuilder()
                .setConfigurationIndex(index)
                .setVotersDigest(digest)
                .setInForceDigest(inForce)
                .build();
    }

    public static MembershipVersion decode(Peer.Membership members) {
        return new MembershipVersion(
                members.getConfigurationIndex(), members.getVotersDigest(), members.getInForceDigest());
    }
}
