package io.dsfm.ratis.client;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Member;
import io.dsfm.ratis.proto.Welcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a client knows about reaching the nodes of its group. A member can be reached at its client address, at its
 * external address, or through a tunnel from another node. The route that failed longest ago, or never, comes next, so a
 * route that works is kept and the others take turns.
 *
 * <p>Threading: thread-safe; reads no clock.
 *
 * <p>Invariants: at most {@link #ADDRESSES_MAX} addresses. A tunnel starts with a direct route, so tunnels never nest.
 */
final class Routes {

    /**
     * How long a member that was reachable directly must fail before a tunnel is tried. It has most likely died, and
     * tunnel requests from all clients would slow down the failover.
     */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int ADDRESSES_MAX = 128;
    private static final long NEVER = 0;

    private final Map<HostPort, Target> targets = new LinkedHashMap<>();
    /** Orders the failures. */
    private long failures;
    /** Whether a given address is a member's external address, which shows that the client is outside. */
    private boolean isOutside;

    private boolean hasTunneled;

    private final List<HostPort> given;
    private String group = "";

    private static final class Target {
        /** The member that advertises this address; empty if the address was only given to the client. */
        private String node = "";

        private @Nullable HostPort external;
        /** A given address at which this member has answered, such as a forwarded port. */
        private @Nullable HostPort alias;
        /** Whether the alias is the only route. */
        private boolean isPinned;

        /** The number of each route's latest failure. */
        private final Map<Route.Way, Long> failed = new HashMap<>();
        /** The direct route that last worked. */
        private @Nullable Route reached;
        /** When the direct routes began to fail; null while one works. */
        private @Nullable Long failingNanos;

        private long failure(Route route) {
            return failed.getOrDefault(route.way(), NEVER);
        }
    }

    Routes(List<HostPort> given) {
        this.given = List.copyOf(given);
        given.forEach(this::target);
    }

    /** Records a member's addresses. A missing external address does not erase a known one. */
    synchronized void learn(String node, HostPort address, @Nullable HostPort external) {
        Target target = target(address);
        if (!target.node.equals(node)) {
            target.node = node;
            target.external = null;
            target.alias = null;
        }
        if (external != null && !external.equals(address)) {
            target.external = external;
            isOutside |= given.contains(external);
        }
    }

    /** Records that the member with this client address also answers at {@code alias}, and prefers that route. */
    synchronized void alias(HostPort address, HostPort alias) {
        target(address).alias = alias;
    }

    /** Makes {@code alias} the only route to the member with this client address. */
    synchronized void pin(HostPort address, HostPort alias) {
        alias(address, alias);
        target(address).isPinned = true;
    }

    synchronized Route next(HostPort address, boolean mayTunnel, long nowNanos) {
        Target target = target(address);
        boolean isPatient = target.reached != null
                && (target.failingNanos == null || nowNanos - target.failingNanos < PATIENCE_NANOS);
        List<Route> routes = all(address, mayTunnel && !isPatient);
        // A member that restarts comes back on all its addresses together, and chance must not pick the longer route.
        Route reached = target.reached;
        return routes.stream()
                .filter(route -> reached == null || route.isTunnel() || route.isOwnAddress() == reached.isOwnAddress())
                .findFirst()
                .orElse(routes.get(0));
    }

    /** Returns the routes to an address, the most promising first; never empty. */
    synchronized List<Route> all(HostPort address, boolean withTunnels) {
        Target target = target(address);
        List<Route> routes = new ArrayList<>(direct(address, target));
        if (target.isPinned) {
            return routes.subList(0, 1);
        }
        if (withTunnels && !target.node.isEmpty()) {
            for (Route entry : entries(target)) {
                routes.add(new Route(address, entry.dial(), entry.advertised(), target.node, group, true));
            }
        }
        routes.sort(Comparator.comparingLong(target::failure));
        return routes;
    }

    private List<Route> direct(HostPort address, Target target) {
        // Outside the group's network, anything may listen at an address such as localhost:8101.
        return Stream.of(target.alias, isOutside ? target.external : null, address, target.external)
                .filter(Objects::nonNull)
                .distinct()
                .map(dial -> dial.equals(address)
                        ? Route.direct(address)
                        : new Route(address, dial, address, target.node, group, false))
                .toList();
    }

    /** The direct routes to other nodes that have not failed, those known to work first. */
    private List<Route> entries(Target wanted) {
        Map<HostPort, Route> working = new LinkedHashMap<>();
        Map<HostPort, Route> untried = new LinkedHashMap<>();
        targets.forEach((address, target) -> {
            if (target == wanted) {
                return;
            }
            Route reached = target.reached;
            if (reached != null && target.failingNanos == null) {
                working.putIfAbsent(reached.dial(), reached);
            } else {
                direct(address, target).stream()
                        .filter(route -> target.failure(route) == NEVER)
                        .forEach(route -> untried.putIfAbsent(route.dial(), route));
            }
        });
        return List.copyOf((working.isEmpty() ? untried : working).values());
    }

    /** Records that a node has answered, and the members that it lists. */
    synchronized void onWelcome(Route route, Welcome welcome) {
        group = group.isEmpty() ? welcome.getGroup() : group;
        for (Member member : welcome.getMembersList()) {
            HostPort address = parse(member.getClientAddress());
            if (address != null) {
                learn(member.getNode(), address, parse(member.getExternalAddress()));
            }
        }
        Target target = target(route.address());
        target.failed.remove(route.way());
        hasTunneled |= route.isTunnel();
        if (!route.isTunnel()) {
            target.reached = route;
            target.failingNanos = null;
        }
    }

    /** Records that a route ended before the node answered. */
    synchronized void onFailed(Route route, long nowNanos) {
        Target target = target(route.address());
        target.failed.put(route.way(), ++failures);
        if (!route.isTunnel() && target.failingNanos == null) {
            target.failingNanos = nowNanos;
        }
    }

    /** Whether the members' client addresses have proved usable: one has worked, and no tunnel was needed. */
    synchronized boolean isInside() {
        return !hasTunneled
                && targets.values().stream()
                        .anyMatch(target ->
                                !target.node.isEmpty() && target.reached != null && target.reached.isOwnAddress());
    }

    /** Whether {@link #next} would return a route that has not failed. */
    synchronized boolean hasUntried(HostPort address, boolean mayTunnel, long nowNanos) {
        return targets.containsKey(address) && target(address).failure(next(address, mayTunnel, nowNanos)) == NEVER;
    }

    /** Returns the address's entry, which is not retained once the limit is reached. */
    private Target target(HostPort address) {
        return targets.size() < ADDRESSES_MAX
                ? targets.computeIfAbsent(address, unknown -> new Target())
                : targets.getOrDefault(address, new Target());
    }

    /** Returns null for an empty or malformed address. */
    static @Nullable HostPort parse(String address) {
        try {
            return address.isEmpty() ? null : HostPort.parse(address);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
