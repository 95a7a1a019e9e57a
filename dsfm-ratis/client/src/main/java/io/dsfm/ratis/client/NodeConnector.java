package io.dsfm.ratis.client;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Member;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.ratis.wire.Transport;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens {@link NodeClient}s to the members of one group, even if only one of its nodes is reachable. It remembers which
 * route works for each member: its client address, its external address, or a tunnel through another node.
 *
 * <p>Threading: thread-safe.
 */
public final class NodeConnector {

    private final Routes routes;
    private final String group;
    private final @Nullable ClientTls tls;
    private final @Nullable ClientToken token;

    /** Creates a connector without a token. */
    public NodeConnector(List<HostPort> addresses, String group, @Nullable ClientTls tls) {
        this(addresses, group, tls, null);
    }

    /**
     * Creates a connector.
     *
     * @param addresses addresses of nodes, as seen from this machine
     * @param group the expected group name; empty accepts any group
     * @param tls the TLS settings; null for a group without TLS
     * @param token the bearer token; null for none
     */
    public NodeConnector(List<HostPort> addresses, String group, @Nullable ClientTls tls, @Nullable ClientToken token) {
        this.routes = new Routes(addresses);
        this.group = group;
        this.tls = tls;
        this.token = token;
    }

    /** Adds a member that the nodes may not have listed yet. {@code external} is null if it has no external address. */
    public void addMember(String node, HostPort clientAddress, @Nullable HostPort external) {
        routes.learn(node, clientAddress, external);
    }

    /** Tries {@code local} before the other routes to the member with this client address. */
    public void prefer(HostPort clientAddress, HostPort local) {
        routes.alias(clientAddress, local);
    }

    /** Reaches the member with this client address only at {@code local}, such as its listen address on this machine. */
    public void pin(HostPort clientAddress, HostPort local) {
        routes.pin(clientAddress, local);
    }

    /**
     * Connects to a node, trying each route once.
     *
     * @param address a member's client address, or one of the addresses given to the constructor
     * @param timeout the timeout for connecting, over all routes, and for each request
     * @throws RefusedException if the node is unreachable or rejects the client
     */
    public NodeClient connect(HostPort address, Duration timeout) {
        return connect(SocketTransport.INSTANCE, address, timeout);
    }

    /** Like {@link #connect(HostPort, Duration)}, over another transport. */
    public NodeClient connect(Transport transport, HostPort address, Duration timeout) {
        long endNanos = ClientClock.nanos() + timeout.toNanos();
        Set<Route.Way> tried = new HashSet<>();
        Map<String, String> failures = new LinkedHashMap<>();
        List<Route> left = routes.all(address, true);
        FailureCode code = FailureCode.NONE;
        while (!left.isEmpty()) {
            Route route = left.get(0);
            Duration remaining = Duration.ofNanos(Math.max(0, endNanos - ClientClock.nanos()));
            NodeClient client = new NodeClient(transport, route, routes, tls, token, timeout);
            RefusedException refused = client.tryOpen(group, remaining, left.size() > 1);
            if (refused == null) {
                rememberAlias(address, client.welcome());
                return client;
            }
            String failure = String.valueOf(refused.getMessage());
            code = code == FailureCode.NONE ? refused.code : code;
            if (client.isTokenRefused()) {
                throw new RefusedException(RefusedException.Reason.NOT_PERMITTED, failure + ": address=" + address);
            }
            failures.putIfAbsent(failure, route.explain(failure));
            if (client.isMemberUnreachable()) {
                break; // a node of the group cannot reach the member either
            }
            tried.add(route.way());
            left = routes.all(address, true).stream()
                    .filter(other -> !tried.contains(other.way()))
                    .toList();
        }
        throw code.mark(new RefusedException(String.join("; ", failures.values()) + ": address=" + address));
    }

    /** Whether the connections so far show that this machine can use the members' client addresses. */
    public boolean isInsideNetwork() {
        return routes.isInside();
    }

    private void rememberAlias(HostPort address, Welcome welcome) {
        for (Member member : welcome.getMembersList()) {
            HostPort advertised = Routes.parse(member.getClientAddress());
            if (member.getNode().equals(welcome.getNode()) && advertised != null && !advertised.equals(address)) {
                routes.alias(advertised, address);
            }
        }
    }
}
