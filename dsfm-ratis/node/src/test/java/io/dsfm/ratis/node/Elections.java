package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.election.VoteRule;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;

/**
 * Lets a test group have election timeouts that an overloaded machine does not trip, without having to wait for them: it
 * starts an election when the nodes have no leader. The votes are real. After a failed election, the timeouts take over.
 *
 * <p>Threading: any thread.
 */
final class Elections implements AutoCloseable {

    /** The usual heartbeats and lease, but a leader outlasts a pause of several seconds. */
    static final Timeouts STEADY = Timeouts.DEFAULT.withElection(Timeouts.DEFAULT.electionMin(), Duration.ofSeconds(6));

    /** Time for the nodes to replace a lost leader themselves, and for its lease to expire. */
    private static final long GRACE_NANOS = Timeouts.DEFAULT.electionMin().toNanos();

    /** Held while a node starts or stops, because the nodes are then not all known. */
    final ReentrantLock lock = new ReentrantLock();

    private final Supplier<List<NodeParts>> reachable;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "elections");
        thread.setDaemon(true);
        return thread;
    });

    private boolean isStarted;
    private List<View> seen = List.of();
    private long seenNanos;

    private record View(NodeParts node, RaftPeerRole role, long term) {}

    /** Watches the running nodes that can reach each other. */
    Elections(Supplier<List<NodeParts>> reachable) {
        this.reachable = reachable;
    }

    /** Starts watching, unless it already has or is closed. */
    synchronized void start() {
        if (!isStarted && !timer.isShutdown()) {
            isStarted = true;
            var unused = timer.scheduleWithFixedDelay(this::tick, 20, 20, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        lock.lock();
        try {
            if (!timer.isShutdown()) {
                electIfNeeded(reachable.get());
            }
        } catch (IOException | RuntimeException e) {
            seen = List.of(); // a node has just failed, so look again
        } finally {
            lock.unlock();
        }
    }

    private void electIfNeeded(List<NodeParts> nodes) throws IOException {
        List<View> views = nodes.stream().map(Elections::view).toList();
        if (!views.equals(seen)) { // the nodes are not read at one instant, so a view counts only when it repeats
            seen = views;
            seenNanos = System.nanoTime();
            return;
        }
        if (views.stream()
                .anyMatch(view -> view.role() == RaftPeerRole.LEADER || view.role() == RaftPeerRole.CANDIDATE)) {
            return;
        }
        boolean isDue = System.nanoTime() - seenNanos > GRACE_NANOS;
        for (View view : views.stream()
                .sorted(Comparator.comparing((View one) -> one.node().config().node()))
                .toList()) {
            NodeParts candidate = view.node();
            List<String> voters = candidate.group().members().voters();
            long votes = votesFor(candidate, nodes, voters);
            if (isDue
                    ? votes > voters.size() / 2
                    : votes == voters.size() && candidate.log().leaderId() == null) {
                campaign(view);
                return;
            }
        }
    }

    private static View view(NodeParts node) {
        return new View(
                node,
                node.log().division().getInfo().getCurrentRole(),
                node.log().term());
    }

    private static long votesFor(NodeParts candidate, List<NodeParts> nodes, List<String> voters) {
        EntryId last = candidate.log().lastEntry();
        boolean isAble = candidate.group().peers().isFitToLead()
                && candidate.execution().executedOfLog()
                        >= candidate.execution().feed().lastIndex()
                && candidate.log().term() == last.term(); // otherwise Ratis refuses
        return nodes.stream()
                .filter(node -> isAble && voters.contains(node.config().node()))
                .filter(node ->
                        node.group().join().isParticipating() && node.log().isStarted())
                .filter(node -> node.equals(candidate) || isLinked(node, candidate) && isLinked(candidate, node))
                .filter(node -> node.log().term() <= last.term()
                        && node.log().lastEntry().compareTo(last) <= 0)
                .filter(node -> node.group().recovery().judge(last.index(), last) == VoteRule.Verdict.GRANTED)
                .count();
    }

    private static boolean isLinked(NodeParts from, NodeParts to) {
        return from.surroundings().network().isConnected(to.config().node());
    }

    private static void campaign(View view) throws IOException {
        NodeParts node = view.node();
        synchronized (node.log().division()) { // a node that has just voted would depose the winner
            if (!view.equals(view(node))) {
                return;
            }
            if (view.term() == 0) {
                node.log().elections().startFirstElection();
            } else {
                node.log()
                        .elections()
                        .startElection(Objects.requireNonNullElse(
                                node.log().leaderId(), node.config().node()));
            }
        }
    }

    /** Leaves elections to the nodes from now on. */
    @Override
    public synchronized void close() {
        lock.lock();
        try {
            timer.shutdown();
        } finally {
            lock.unlock();
        }
    }
}
