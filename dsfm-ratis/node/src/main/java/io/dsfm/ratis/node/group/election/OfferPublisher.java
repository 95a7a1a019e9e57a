package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends this node's offer to the other voters. All of them get it, so that each knows this node's record when it
 * becomes the leader, and so that the replies show whom this node could lead.
 *
 * <p>Threading: {@link #tick} on the tick thread; replies on any thread. Nothing blocks.
 */
final class OfferPublisher {

    private final int priority;
    private final PeerNetwork network;
    /** At most one offer is in flight to each node. */
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();
    /** When each node last replied. */
    private final Map<String, Long> repliedNanos = new ConcurrentHashMap<>();

    private boolean wasHealthy;
    private long healthySinceNanos;

    OfferPublisher(int priority, PeerNetwork network) {
        this.priority = priority;
        this.network = network;
    }

    void tick(List<String> otherVoters, boolean isHealthy, long nowNanos) {
        if (!wasHealthy) {
            healthySinceNanos = nowNanos;
        }
        wasHealthy = isHealthy;
        repliedNanos.values().removeIf(nanos -> nowNanos - nanos > OfferTracker.FRESH_NANOS);
        Peer.LeaderOffer.Builder offer =
                Peer.LeaderOffer.newBuilder().setPriority(priority).addAllReached(Set.copyOf(repliedNanos.keySet()));
        if (isHealthy) {
            offer.setHealthyNanos(nowNanos - healthySinceNanos);
        }
        for (String node : otherVoters) {
            if (!awaited.contains(node)) {
                send(node, offer.build());
            }
        }
    }

    private void send(String node, Peer.LeaderOffer offer) {
        var reply = PeerRequests.ask(network, node, Peer.Request.newBuilder().setLeaderOffer(offer));
        awaited.add(node);
        reply.whenComplete((empty, failure) -> {
            if (failure == null || PeerException.isUnsupported(failure)) { // an older node is reachable too
                repliedNanos.put(node, System.nanoTime());
            }
            awaited.remove(node);
        });
    }
}
