package io.dsfm.ratis.node.request;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.peer.ClientAddresses;
import io.dsfm.ratis.proto.Member;
import io.dsfm.ratis.proto.RefusalReason;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tells clients where the members are, and decides where their tunnels may lead.
 *
 * <p>Threading: any thread.
 *
 * @param members supplies the current members
 * @param declared maps a node to the addresses in its own configuration
 */
public record MemberDirectory(
        Network network, Supplier<List<Member>> members, Function<String, ClientAddresses> declared) {

    /** Returns the members with their external addresses. A member's own word outranks this node's file. */
    public List<Member> all() {
        return members.get().stream()
                .map(member -> {
                    String own = declared.apply(member.getNode()).external();
                    String external =
                            own.isEmpty() ? Objects.toString(network.external().get(member.getNode()), "") : own;
                    return member.toBuilder().setExternalAddress(external).build();
                })
                .toList();
    }

    /** Accepts only the members' client addresses, so that a node is no proxy to the rest of its network. */
    public HostPort tunnelTarget(String address) {
        if (!network.tunnels()) {
            throw new RefusedException(
                    RefusalReason.INVALID, "that node opens no tunnels, because 'listen.tunnels' is off");
        }
        if (members.get().stream()
                .noneMatch(member -> address.equals(member.getClientAddress())
                        || address.equals(declared.apply(member.getNode()).client()))) {
            throw new RefusedException(RefusalReason.INVALID, "that node knows no member with this client-address");
        }
        return HostPort.parse(address);
    }
}
