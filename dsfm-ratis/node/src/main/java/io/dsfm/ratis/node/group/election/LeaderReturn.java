package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.config.DurationText;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.lifecycle.NodeState;
import io.dsfm.ratis.node.group.membership.FollowerTracker;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.Raft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns leadership to the voter with the highest priority, by an ordinary {@linkplain Leadership#transfer transfer}.
 * Priorities have no effect on votes.
 *
 * <p>A voter with a priority repeats an offer. The leader calls it <i>preferred</i> while it is stable ({@link
 * OfferTracker}) and keeps up with the log. Preferred nodes come first as successors. The leader transfers to the best
 * of them if that node's priority is above its own. Each node states only its own priority, so no two nodes can
 * disagree about the direction. In a group without priorities, no message is sent.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread. Only starting a transfer may block.
 */
public final class LeaderReturn {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderReturn.class);

    /** How long an operator's transfer, or a deploy, keeps the leader where it is. */
    private static final Duration HOLD = Duration.ofMinutes(10);

    private final String self;
    private final int priority;
    private final Duration delay;
    /** A follower that has not replied for this long is not expected to be reachable for others. */
    private final long silentMillisMax;

    private final PeerNetwork network;
    private final Leadership leadership;
    private final Raft log;
    private final FollowerTracker followers;
    private final BooleanSupplier isChanging;
    private final HandOver handOver;
    private final OfferPublisher publisher;
    private final OfferTracker offers;

    private long term;
    /** The last tick at which this node was not yet the leader of {@link #term}. */
    private long leadingSinceNanos = System.nanoTime();
    /** The last entry with inputs at the previous tick. A node that has not executed it might lose the election. */
    private long dueIndex = Long.MAX_VALUE;

    private volatile long heldUntilNanos = System.nanoTime();
    private volatile List<String> warnings = List.of();

    /** {@code isChanging} tells whether this node is changing the members or activating a version. */
    public LeaderReturn(
            NodeConfig config,
            PeerNetwork network,
            Leadership leadership,
            HandOver handOver,
            BooleanSupplier isChanging) {
        this.handOver = handOver;
        this.self = config.node();
        this.priority = config.network().priorities().of(self);
        this.delay = config.network().priorities().returnDelay();
        this.silentMillisMax = Math.max(
                config.timeouts().electionMin().toMillis(), TimeUnit.NANOSECONDS.toMillis(OfferTracker.FRESH_NANOS));
        this.network = network;
        this.leadership = leadership;
        this.log = leadership.log();
        this.followers = leadership.followers();
        this.isChanging = isChanging;
        this.publisher = new OfferPublisher(priority, network);
        this.offers = new OfferTracker(delay);
    }

    public void onOffer(String from, Peer.LeaderOffer offer) {
        offers.onOffer(from, offer, System.nanoTime());
    }

    /** Keeps this node from returning leadership for a while. */
    public void hold() {
        heldUntilNanos = System.nanoTime() + HOLD.toNanos();
    }

    /** Transfers leadership for an operator, whose choice then outranks the priorities for a while. */
    public CompletableFuture<Void> transferAndHold(String node) {
        boolean hasPriorities = priority > 0 || offers.hasOffers();
        if (node.equals(self)) {
            hold();
        } else if (hasPriorities && log.isLeader() && leadership.members().contains(node)) {
            // No need to wait for the reply: a new leader stays for the return delay in any case.
            PeerRequests.ask(network, node, Peer.Request.newBuilder().setLeaderHold(Peer.Empty.getDefaultInstance()));
        }
        return leadership.transfer(node);
    }

    /** On the leader, says why each running voter with a higher priority does not lead. */
    public List<String> warnings() {
        return warnings;
    }

    /**
     * Runs on each slow tick.
     *
     * @param isVoter false for a learner, even while its own file lists it as a voter
     * @param isHealthy tells whether this node is in a good state to lead
     */
    public void tick(boolean isVoter, BooleanSupplier isHealthy) {
        long nowNanos = System.nanoTime();
        List<String> voters = leadership.members().voters();
        if (priority > 0 && isVoter && voters.contains(self)) {
            List<String> others =
                    voters.stream().filter(node -> !node.equals(self)).toList();
            publisher.tick(others, isHealthy.getAsBoolean(), nowNanos);
        }
        observeLeader(nowNanos);
        offers.onVoters(voters);

        Map<String, Integer> offered = offers.priorities(nowNanos);
        if (log.isLeaderReady() && !offered.isEmpty()) {
            lead(offered, voters, nowNanos);
        } else {
            followers.onPreferred(Map.of());
            warnings = List.of();
        }
        dueIndex = leadership.execution().feed().lastIndex();
    }

    private void observeLeader(long nowNanos) {
        String leader = log.leaderId();
        if (leader != null) {
            offers.onLeader(leader, nowNanos);
        }
        long currentTerm = log.term();
        if (currentTerm != term || !log.isLeaderReady()) {
            term = currentTerm;
            leadingSinceNanos = nowNanos;
        }
    }

    private void lead(Map<String, Integer> offered, List<String> voters, long nowNanos) {
        List<String> active = new ArrayList<>(log.elections().responsiveFollowers(silentMillisMax));
        active.add(self);
        active.retainAll(voters);
        String whyStay = whyStay(active, voters.size(), nowNanos);

        Map<String, Integer> preferred = new HashMap<>();
        List<String> reasons = new ArrayList<>();
        offered.forEach((node, itsPriority) -> {
            String whyNot = whyNot(node, active, nowNanos);
            if (whyNot == null) {
                preferred.put(node, itsPriority);
            }
            String reason = whyNot == null ? whyStay : whyNot;
            if (itsPriority > priority && reason != null) {
                reasons.add("leadership has not returned to " + node + ", which has a higher priority: " + reason);
            }
        });
        followers.onPreferred(preferred);
        warnings = List.copyOf(reasons);

        if (whyStay == null) {
            preferred.keySet().stream()
                    .filter(node -> preferred.get(node) > priority)
                    .max(Comparator.comparing(preferred::get))
                    .ifPresent(node -> transfer(node, preferred.get(node), nowNanos));
        }
    }

    private @Nullable String whyNot(String node, List<String> active, long nowNanos) {
        String reason = offers.whyNot(node, active, nowNanos);
        reason = reason == null ? followers.whyNot(node) : reason;
        reason = reason == null && handOver.isWorseOff(node) ? "its disk is slow, or its heap is full" : reason;
        return reason == null && followers.executedIndex(node) < dueIndex
                ? "it is behind in executing the log"
                : reason;
    }

    /** Returns why this node should remain the leader, however healthy the others are, or null. */
    private @Nullable String whyStay(List<String> active, int voters, long nowNanos) {
        if (nowNanos - heldUntilNanos < 0) {
            return "a manual transfer or a deploy keeps the leader in place for " + DurationText.format(HOLD);
        }
        if (nowNanos - leadingSinceNanos < delay.toNanos()) {
            return "the leader was elected less than " + DurationText.format(delay) + " ago";
        }
        if (isChanging.getAsBoolean()) {
            return "a membership change or an activation is in progress";
        }
        if (leadership.lifecycle().state() != NodeState.LEADER || !leadership.acceptsRequests()) {
            return "the leader is transferring leadership, shutting down, or unable to serve";
        }
        // A node that stores entries may still be unable to vote, and the group would then be left without a leader.
        long able = active.stream()
                .filter(node -> node.equals(self) || followers.whyNot(node) == null)
                .count();
        return able > voters / 2 ? null : "too few voters have caught up for an election";
    }

    private void transfer(String node, int itsPriority, long nowNanos) {
        LOG.info(
                "returning leadership to a node with a higher priority: to={}, priority={}, ownPriority={}",
                node,
                itsPriority,
                priority);
        offers.onTransfer(node, nowNanos);
        leadership.transfer(node).exceptionally(failure -> {
            LOG.warn("could not return leadership, will retry with backoff: {}", failure.getMessage());
            return null;
        });
    }
}
