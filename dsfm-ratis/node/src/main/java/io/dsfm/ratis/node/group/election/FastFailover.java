package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.support.thread.Fatal;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader's process is known to have exited, without waiting for the election timeout.
 *
 * <p>The evidence is a connection reset followed by a refused connection. A dropped connection to a healthy leader is
 * simply re-established, and a silent machine is left to the election timeout.
 *
 * <p>To avoid split votes, followers campaign in staggered turns: the designated successor first, then the other voters
 * in configuration order. Each first probes the other logs and yields to a more up-to-date node, which then campaigns
 * without waiting for its own turn.
 *
 * <p>Threading: any thread; elections are started on the executor.
 */
public final class FastFailover {

    private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);
    /** The least length of a turn: enough for a vote request to arrive, even on an overloaded machine. */
    private static final long STAGGER_MILLIS = 150;

    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(STAGGER_MILLIS);

    /** A healthy node replies within a few milliseconds; a hung node is not worth waiting for. */
    private static final long PROBE_MILLIS = 40;

    private final String self;
    private final Supplier<List<String>> voters;
    private final Raft log;
    private final PeerNetwork network;
    private final BooleanSupplier isFit;
    private final LongSupplier syncMillis;
    private final ScheduledExecutorService executor;
    private final Fatal fatal;
    private volatile @Nullable Designation designation;
    /** The leader that has exited, until a new leader is known. */
    private volatile @Nullable String exitedLeader;
    /** When a node with a shorter log last probed this one. That node may have noticed the leader's exit first. */
    private volatile long probedNanos = System.nanoTime() - RECENT_NANOS;

    /** {@code voters} must supply the current voters in the same order on all nodes. */
    public FastFailover(
            String self,
            Supplier<List<String>> voters,
            Raft log,
            PeerNetwork network,
            BooleanSupplier isFit,
            LongSupplier syncMillis,
            ScheduledExecutorService executor,
            Fatal fatal) {
        this.self = self;
        this.voters = voters;
        this.log = log;
        this.network = network;
        this.isFit = isFit;
        this.syncMillis = syncMillis;
        this.executor = executor;
        this.fatal = fatal;
    }

    private record Designation(String leader, String designated) {}

    public void onDesignated(String leader, long voterIndex) {
        List<String> known = voters.get();
        if (voterIndex < known.size()) { // otherwise the voters are changing; the leader will repeat it
            designation = new Designation(leader, known.get((int) voterIndex));
        }
    }

    /** Called when a node's process has exited. */
    public void onGone(String node) {
        if (!node.equals(log.leaderId()) || node.equals(self)) {
            return;
        }
        exitedLeader = node;
        Designation known = designation;
        String designated = known != null && known.leader().equals(node) ? known.designated() : null;
        boolean isPrompted = isRecent(probedNanos, System.nanoTime());
        int turns = isPrompted ? 0 : turn(voters.get(), node, designated, self);
        executor.schedule(() -> probeAndCampaign(isPrompted), turns * turnMillis(), TimeUnit.MILLISECONDS);
    }

    /** A candidate stores its vote before it asks for others. Its disk is probably like this node's. */
    private long turnMillis() {
        return STAGGER_MILLIS + 2 * syncMillis.getAsLong();
    }

    /**
     * Whether a probe is recent enough to have been caused by the leader's exit. An older probe was sent while the
     * leader was merely slow. It may come from the designated successor, with which this node must not compete.
     */
    static boolean isRecent(long probedNanos, long nowNanos) {
        return nowNanos - probedNanos < RECENT_NANOS;
    }

    /**
     * Returns how many turns this node waits. The first turn is reserved for the designated successor even if this node
     * does not know who that is, because two simultaneous candidates would split the vote.
     */
    static int turn(List<String> members, String exited, @Nullable String designated, String self) {
        if (self.equals(designated)) {
            return 0;
        }
        long before = members.stream()
                .takeWhile(member -> !member.equals(self))
                .filter(member -> !member.equals(exited) && !member.equals(designated))
                .count();
        return 1 + (int) before;
    }

    /** After rejecting a candidate, campaigns immediately, before Ratis adopts that candidate's term. */
    void onCandidateRejected() {
        if (exitedLeader != null) {
            executor.execute(this::campaign);
        }
    }

    /** Called when a node with a shorter log has probed this one. That node will yield. */
    void onShorterLog() {
        probedNanos = System.nanoTime();
        if (exitedLeader != null) {
            executor.execute(() -> probeAndCampaign(true));
        }
    }

    public void onLeader() {
        exitedLeader = null;
    }

    /**
     * Probes the other logs and campaigns if no node is better placed.
     *
     * @param isPrompted whether another node's probe triggered this call; that probe may have triggered several nodes
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback starts the election
    private void probeAndCampaign(boolean isPrompted) {
        String leader = exitedLeader;
        if (leader == null || !leader.equals(log.leaderId()) || !isFit.getAsBoolean()) {
            return;
        }
        EntryId last = log.lastEntry();
        List<String> all = voters.get();
        CompletableFuture<Map<String, EntryId>> probed = CompletableFuture.completedFuture(new HashMap<>());
        for (String node : all) {
            if (!node.equals(self) && !node.equals(leader) && network.isConnected(node)) {
                probed = probed.thenCombine(probe(node, last), (ends, end) -> {
                    ends.put(node, end);
                    return ends;
                });
            }
        }
        probed.thenAcceptAsync(ends -> campaignOrYield(LogRank.of(self, all, last, ends), isPrompted), executor);
    }

    /**
     * Asks a node for its last entry. A node with a more up-to-date log would reject the vote and move to a new term, in
     * which no further election starts before the election timeout.
     */
    private CompletableFuture<EntryId> probe(String node, EntryId last) {
        return log.elections()
                .probe(node, last)
                .exceptionally(failure -> EntryId.NONE)
                .completeOnTimeout(EntryId.NONE, PROBE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void campaignOrYield(LogRank rank, boolean isPrompted) {
        if (rank.ahead() == 0 && !(isPrompted && rank.isTiedWithEarlier())) {
            campaign();
        } else if (rank.mayWin()) {
            // The probe prompts the better-placed node to campaign. Follow up in case it is unfit.
            executor.schedule(this::campaign, turnMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /**
     * How this node's log compares with those of the reachable voters.
     *
     * @param ahead how many have a more up-to-date log and would reject this node
     * @param isTiedWithEarlier whether a node with an equal log precedes this one in configuration order
     * @param mayWin whether a majority remains without the old leader and the nodes that are ahead
     */
    record LogRank(int ahead, boolean isTiedWithEarlier, boolean mayWin) {

        static LogRank of(String self, List<String> voters, EntryId last, Map<String, EntryId> others) {
            int ahead = (int) others.values().stream()
                    .filter(end -> end.compareTo(last) > 0)
                    .count();
            boolean isTiedWithEarlier = voters.stream()
                    .takeWhile(node -> !node.equals(self))
                    .anyMatch(node -> last.equals(others.get(node)));
            return new LogRank(ahead, isTiedWithEarlier, voters.size() - 1 - ahead > voters.size() / 2);
        }
    }

    private void campaign() {
        String leader = exitedLeader;
        if (leader == null || !leader.equals(log.leaderId()) || !isFit.getAsBoolean()) {
            return;
        }
        try {
            boolean isStarted = log.elections().startElection(leader);
            LOG.info("the leader's process has exited: leader={}, electionStarted={}", leader, isStarted);
            if (isStarted) {
                exitedLeader = null;
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("fast election failed, waiting for the election timeout: {}", e.toString());
        } catch (Error e) {
            fatal.onFatal("cannot start an election: " + e, e);
            throw e;
        }
    }
}
