package io.dsfm.ratis.client;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.Member;
import io.dsfm.ratis.proto.Welcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The node addresses that a stream can read from, tried round-robin.
 *
 * <p>Threading: the stream's event loop.
 *
 * <p>Invariants: at most {@link #ADDRESSES_MAX} addresses, in order of discovery.
 */
final class StreamEndpoints {

    private static final int ADDRESSES_MAX = 64;

    private final List<HostPort> addresses;
    private int current;
    /** How many addresses have been tried without success since the last successful subscription. */
    private int abandoned;
    /** The nodes that no longer retain the requested results, each with its oldest sequence. */
    private final Map<HostPort, Long> truncated = new HashMap<>();
    /** The nodes that have been unreachable since the first node was added to {@link #truncated}. */
    private final Set<HostPort> failed = new HashSet<>();
    /** The nodes that have had another group id since the last successful subscription. */
    private final Set<HostPort> foreign = new HashSet<>();
    /** The nodes that have refused the token. */
    private final Set<HostPort> refusing = new HashSet<>();

    private boolean isWelcomed;

    StreamEndpoints(List<HostPort> addresses) {
        this.addresses = new ArrayList<>(addresses.stream().distinct().toList());
    }

    HostPort current() {
        return addresses.get(current);
    }

    void learn(Welcome welcome) {
        isWelcomed = true;
        for (Member member : welcome.getMembersList()) {
            HostPort address = Routes.parse(member.getClientAddress());
            if (address != null && !addresses.contains(address) && addresses.size() < ADDRESSES_MAX) {
                addresses.add(address);
            }
        }
    }

    /** Moves to the next address. Returns true after each full round, when the caller should back off. */
    boolean advance() {
        current = (current + 1) % addresses.size();
        abandoned++;
        return abandoned % addresses.size() == 0;
    }

    /** Like {@link #advance}, but moves to the leader's address if it is known. */
    boolean advanceTo(Leader leader) {
        for (int i = 0; i < addresses.size(); i++) {
            if (i != current && addresses.get(i).toString().equals(leader.getClientAddress())) {
                current = i;
                abandoned++;
                return abandoned % addresses.size() == 0;
            }
        }
        return advance();
    }

    boolean isOnlyOne() {
        return addresses.size() == 1;
    }

    /** The current node has accepted the subscription. */
    void onFound() {
        abandoned = 0;
        foreign.clear();
        truncated.clear();
        failed.clear();
    }

    /** The current node belongs to another group of the same name. Returns whether all nodes do. */
    boolean onForeign() {
        foreign.add(current());
        return foreign.containsAll(addresses);
    }

    /** The current node has refused the token. */
    void onTokenRefused() {
        refusing.add(current());
    }

    /** Whether all nodes have refused the token from the start. A stream that was accepted once waits for a new token. */
    boolean haveAllRefusedToken() {
        return !isWelcomed && refusing.containsAll(addresses);
    }

    void onFailed() {
        failed.add(current());
    }

    /** The current node no longer retains the requested results. */
    void onTruncated(long oldestSequence) {
        if (truncated.isEmpty()) {
            failed.clear();
        }
        truncated.put(current(), oldestSequence);
    }

    /** Whether no remaining node could have the requested results. */
    boolean areAllTruncated() {
        return !truncated.isEmpty()
                && addresses.stream().allMatch(address -> truncated.containsKey(address) || failed.contains(address));
    }

    /** The oldest sequence retained by any node asked so far. */
    long oldestSequence() {
        return truncated.values().stream().mapToLong(Long::longValue).min().orElse(0);
    }
}
