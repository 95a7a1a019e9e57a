package io.dsfm.ratis.client;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.Member;
import io.dsfm.ratis.proto.Welcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader. Tracks the addresses of the group's nodes and keeps a link to each. A search asks all nodes who the
 * leader is; afterwards the links to followers stay open on standby.
 *
 * <p>Nodes are asked in parallel, so a silent node does not delay the search, and each of them pushes leader changes. A
 * node counts as the leader only if it says so itself. A new leader announces itself on the standby links, which can
 * carry requests immediately. This avoids a storm of connects and TLS handshakes during failover.
 *
 * <p>Threading: the client's event loop.
 *
 * <p>Invariants: at most {@link #ENDPOINTS_MAX} addresses, with at most one link each.
 */
final class LeaderSearch {

    private static final int ENDPOINTS_MAX = 64;
    private static final long LONGEST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /**
     * How often to poll a node that knows no leader. Nodes push leader changes, so polling faster would only add load
     * during an election.
     */
    private static final long ASK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /**
     * The backoff factor. It is large, so that a dead address quickly reaches the longest delay while a link that
     * failed once is retried promptly.
     */
    private static final int WAIT_GROWTH = 32;

    /** The initial delay before reconnecting a standby link. */
    private static final long STANDBY_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The longest such delay. It is long because a node may be gone permanently and there may be many clients. */
    private static final long STANDBY_LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(16);

    private final Function<HostPort, NodeLink> opener;
    private final Map<HostPort, Endpoint> endpoints = new LinkedHashMap<>();
    private boolean searching;
    /** Whether any node has welcomed this client. */
    private boolean isWelcomed;
    /** The link to the leader, which {@link ClientAgent} monitors; null during a search. */
    private @Nullable NodeLink leader;

    private String lastFailure = "none";
    /** A node's own report of why it cannot lead; empty for none. */
    private String trouble = "";
    /** Describes a node of another group of the same name; empty for none. */
    private String foreign = "";
    /** Why a node has refused the token, which matters more than another node's outage; empty for none. */
    private String tokenRefusal = "";
    /** The client address of the leader that a node reported most recently; null for none. */
    private @Nullable HostPort named;
    /** Like {@link #named}, but kept when a link fails. */
    private @Nullable HostPort reported;

    private static final class Endpoint {
        private final Backoff backoff = new Backoff(Backoff.FIRST_NANOS, WAIT_GROWTH, LONGEST_WAIT_NANOS);
        private final Backoff standbyBackoff = new Backoff(STANDBY_RETRY_NANOS, 2, STANDBY_LONGEST_RETRY_NANOS);
        private final ResponseTimeout timeout = new ResponseTimeout();
        private @Nullable NodeLink link;
        /** The id of the node last reached at this address; empty if unknown. */
        private String node = "";
        /** When the node's welcome arrived; 0 if there is no link. */
        private long linkedNanos;
        /** During a search: when to connect, or when to ask for the leader again. */
        private long dueNanos;
        /** Outside a search: when to connect the standby link. */
        private long standbyNanos;
        /** Whether the node is permanently incompatible with this client. */
        private boolean isIncompatible;
        /** Whether the last link ended because of the token. */
        private boolean isTokenRefused;

        private boolean isSameNodeAs(Endpoint other) {
            return !node.isEmpty() && node.equals(other.node);
        }

        private boolean isLinked() {
            return link != null && link.isOpen();
        }
    }

    LeaderSearch(List<HostPort> addresses, Function<HostPort, NodeLink> opener) {
        this.opener = opener;
        addresses.forEach(this::learn);
    }

    boolean isSearching() {
        return searching;
    }

    /** Whether this search is for the node at this address, which another node has named as the leader. */
    boolean isSought(HostPort address) {
        return searching && address.equals(reported);
    }

    /** Why there is no leader or why the last link failed, for error messages. */
    String lastFailure() {
        String failure = trouble.isEmpty() ? lastFailure : trouble;
        return join(join(failure, foreign), tokenRefusal);
    }

    /** Whether a node has said why it cannot lead. */
    boolean hasTrouble() {
        return !trouble.isEmpty();
    }

    private static String join(String failure, String other) {
        return failure.contains(other) ? failure : failure + "; " + other;
    }

    /**
     * Whether every given address has refused the token from the start. Once a node has accepted it, a refusal most likely
     * means that its renewal is late, and requests wait for that as for a leader.
     */
    boolean haveAllRefusedToken() {
        return !isWelcomed && endpoints.values().stream().allMatch(endpoint -> endpoint.isTokenRefused);
    }

    /** Whether every known address belongs to an incompatible node, such as a node of another group. */
    boolean areAllIncompatible() {
        return !isWelcomed && endpoints.values().stream().allMatch(endpoint -> endpoint.isIncompatible);
    }

    /** Starts asking every node who the leader is, until {@link #stop}. */
    void start(long nowNanos) {
        if (searching) {
            return;
        }
        searching = true;
        if (leader != null && leader.address().equals(named)) {
            named = null; // so that the client reconnects immediately if this address is named as leader again
        }
        leader = null;
        endpoints.forEach((address, endpoint) -> {
            boolean isNamed = address.equals(named);
            long firstNanos = endpoint.link == null || isNamed ? nowNanos : nowNanos + ASK_AGAIN_NANOS;
            endpoint.dueNanos = Math.max(endpoint.dueNanos, firstNanos);
        });
    }

    /** Ends the search. The other links stay on standby. */
    void stop(NodeLink found) {
        searching = false;
        leader = found;
        closeDuplicates();
    }

    /** Resets the backoff after a successful response, so that the next search starts immediately. */
    void onProgress() {
        foreign = "";
        tokenRefusal = "";
        trouble = "";
        endpoints.values().forEach(endpoint -> {
            endpoint.backoff.reset();
            endpoint.dueNanos = 0;
        });
    }

    /** Records the node's id and the addresses of its group's members. */
    void onWelcome(NodeLink link, Welcome welcome) {
        isWelcomed = true;
        for (Member member : welcome.getMembersList()) {
            learn(member.getClientAddress(), member.getNode());
        }
        Endpoint endpoint = endpoints.get(link.address());
        if (endpoint != null) {
            endpoint.node = welcome.getNode();
            endpoint.timeout.onWelcome();
            endpoint.linkedNanos = endpoint.linkedNanos == 0 ? link.heardNanos() : endpoint.linkedNanos;
        }
        if (!searching) {
            closeDuplicates();
        }
    }

    /** Keeps one link per node if a node is known under several addresses. */
    private void closeDuplicates() {
        for (Endpoint endpoint : endpoints.values()) {
            NodeLink link = endpoint.link;
            boolean isStandby = link != null && link != leader && link.isOpen();
            if (isStandby && duplicateLink(endpoint) != null) {
                link.close("not needed");
            }
        }
    }

    /** The open link to the same node through another address, or null. */
    private @Nullable NodeLink duplicateLink(Endpoint endpoint) {
        for (Endpoint other : endpoints.values()) {
            if (other != endpoint && other.isLinked() && other.isSameNodeAs(endpoint)) {
                return other.link;
            }
        }
        return null;
    }

    /**
     * Records the leader's address. If it differs from the last one reported, the client connects to it immediately.
     */
    void learn(Leader leader) {
        if (!leader.getTrouble().isEmpty()) {
            trouble = leader.getTrouble();
        }
        HostPort address = learn(leader.getClientAddress(), leader.getNode());
        if (address != null && !address.equals(named)) {
            named = address;
            reported = address;
            if (endpoints.containsKey(address)) {
                endpoints.get(address).dueNanos = 0;
            }
        }
    }

    void onClosed(NodeLink link, String reason, long nowNanos) {
        Endpoint endpoint = endpoints.get(link.address());
        if (endpoint != null && endpoint.link == link) {
            endpoint.link = null;
            endpoint.isIncompatible = link.isIncompatible();
            endpoint.isTokenRefused = link.isTokenRefused();
            if (link.isTokenRefused()) {
                tokenRefusal = link.address() + " " + reason;
            }
            if (link.isForeign()) {
                foreign = link.address() + " " + reason;
            }
            if (link.address().equals(named)) {
                named = null; // so that the client reconnects immediately if this address is named as leader again
            }
            if (searching) {
                lastFailure = link.address() + " " + link.route().explain(reason);
                endpoint.dueNanos = nowNanos + endpoint.backoff.nextNanos();
            }
            if (endpoint.linkedNanos != 0 && nowNanos - endpoint.linkedNanos > STANDBY_LONGEST_RETRY_NANOS) {
                endpoint.standbyBackoff.reset(); // the link had been stable
            }
            endpoint.linkedNanos = 0;
            endpoint.standbyNanos = nowNanos + endpoint.standbyBackoff.nextNanos();
        }
    }

    /** Times out links, opens links and polls nodes, as due. */
    void onTimer(long nowNanos) {
        for (Endpoint endpoint : List.copyOf(endpoints.values())) {
            NodeLink link = endpoint.link;
            if (link != null) {
                endpoint.timeout.check(link, nowNanos);
            }
        }
        endpoints.forEach((address, endpoint) -> {
            if (dueNanos(endpoint) > nowNanos) {
                return;
            }
            if (endpoint.link == null) {
                endpoint.link = opener.apply(address);
            } else if (searching) {
                endpoint.link.askLeader(nowNanos);
            } else {
                endpoint.link.ping(nowNanos);
            }
            endpoint.dueNanos = nowNanos + ASK_AGAIN_NANOS;
        });
    }

    /** When {@link #onTimer} next has work. */
    long dueNanos() {
        long due = ClientClock.NEVER;
        for (Endpoint endpoint : endpoints.values()) {
            NodeLink link = endpoint.link;
            boolean isAsked = link != null && link.askedNanos() != NodeLink.NOT_ASKED;
            due = Math.min(due, isAsked ? endpoint.timeout.endNanos(link) : dueNanos(endpoint));
        }
        return due;
    }

    /** When the next connect or poll is due for an endpoint. Excludes response timeouts. */
    private long dueNanos(Endpoint endpoint) {
        NodeLink link = endpoint.link;
        if (link != null && (link == leader || link.askedNanos() != NodeLink.NOT_ASKED)) {
            return ClientClock.NEVER;
        }
        if (link == null) {
            NodeLink duplicate = duplicateLink(endpoint);
            if (duplicate != null) {
                boolean isSilent = searching && duplicate.askedNanos() != NodeLink.NOT_ASKED;
                return isSilent
                        ? Math.max(endpoint.dueNanos, duplicate.askedNanos() + ASK_AGAIN_NANOS)
                        : ClientClock.NEVER;
            }
            return searching ? endpoint.dueNanos : endpoint.standbyNanos;
        }
        return searching ? endpoint.dueNanos : link.heardNanos() + NodeLink.PING_NANOS;
    }

    void close() {
        searching = false;
        for (Endpoint endpoint : endpoints.values()) {
            if (endpoint.link != null) {
                endpoint.link.close("client is closed");
            }
        }
    }

    /** Returns null for an empty or malformed address. */
    private @Nullable HostPort learn(String address, String node) {
        if (!address.isEmpty()) {
            try {
                HostPort parsed = HostPort.parse(address);
                learn(parsed);
                Endpoint endpoint = endpoints.get(parsed);
                if (endpoint != null && !endpoint.isLinked()) {
                    endpoint.node = node; // for a linked endpoint, the id from the node's own welcome wins
                }
                return parsed;
            } catch (IllegalArgumentException e) {
                lastFailure = e.getMessage();
            }
        }
        return null;
    }

    private void learn(HostPort address) {
        if (endpoints.size() < ENDPOINTS_MAX) {
            endpoints.computeIfAbsent(address, unknown -> new Endpoint());
        }
    }
}
