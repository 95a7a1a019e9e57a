package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.MemberStatus;

/** A node's id, which is {@link #UNNAMED} until the node has reported it, and its client address. */
public record NodeAddress(String node, HostPort address) {

    static final String UNNAMED = "";

    static NodeAddress unnamed(HostPort address) {
        return new NodeAddress(UNNAMED, address);
    }

    public static NodeAddress of(MemberStatus member) {
        return new NodeAddress(member.getNode(), HostPort.parse(member.getClientAddress()));
    }

    @Override
    public String toString() {
        return node.equals(UNNAMED) ? address.toString() : node + " at " + address;
    }
}
