package io.dsfm.ratis.client;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Welcome;

/**
 * One way to reach a node.
 *
 * @param address the address by which the client knows the node: one that it was given, or a member's client address
 * @param dial the address to connect to
 * @param advertised the advertised address of the node at {@code dial}, whose host its certificate must name
 * @param node the node that must answer; empty for any
 * @param group the group that it must belong to; empty for any
 * @param isTunnel whether {@code dial} is another node, which forwards the connection to {@code address}
 */
record Route(HostPort address, HostPort dial, HostPort advertised, String node, String group, boolean isTunnel) {

    static Route direct(HostPort address) {
        return new Route(address, address, address, "", "", false);
    }

    /** Distinguishes the routes to one address. */
    record Way(HostPort dial, boolean isTunnel) {}

    boolean isOwnAddress() {
        return dial.equals(address);
    }

    Way way() {
        return new Way(dial, isTunnel);
    }

    /** Whether this is the node that the route should lead to. */
    boolean leadsTo(Welcome welcome) {
        return (node.isEmpty() || node.equals(welcome.getNode()))
                && (group.isEmpty() || group.equals(welcome.getGroup()));
    }

    /** Prefixes a failure with the route, unless it is the direct one. */
    String explain(String failure) {
        if (isOwnAddress()) {
            return failure;
        }
        return (isTunnel ? "through " : "at ") + dial + ": " + failure;
    }
}
