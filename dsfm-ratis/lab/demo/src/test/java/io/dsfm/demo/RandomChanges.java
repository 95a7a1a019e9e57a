package io.dsfm.demo;

import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds and removes members and observers of a group as its seed has it, some of them again, and kills nodes meanwhile, whatever they
 * are at, also the one that is being added. One that is killed comes
 * back a little later, now and then without its disk; now and then all are killed simultaneously.
 *
 * <p>Threading: a thread of its own, and one more for each kill; any thread reads.
 */
final class RandomChanges {

    private static final int FEWEST = 3;
    private static final int MOST = 5;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 50;
    /** Longer than a node takes to note that it has all its data again. */
    private static final long BREATH_MILLIS = 300;

    private final LocalCluster cluster;
    private final int steps;
    private final boolean outlivesAll;
    private final Random random;
    private final Consumer<String> told;
    private final Thread thread = new Thread(this::run, "random-changes");

    /** The ids of those that were removed. */
    private final List<String> gone = new ArrayList<>();

    private int added;
    private volatile @Nullable String failure;
    private volatile boolean isOver;

    private RandomChanges(LocalCluster cluster, int steps, boolean outlivesAll, long seed, Consumer<String> told) {
        this.cluster = cluster;
        this.steps = steps;
        this.outlivesAll = outlivesAll;
        this.random = new Random(seed);
        this.told = told;
    }

    /** @param outlivesAll whether the group's results outlive a simultaneous crash of all nodes */
    static RandomChanges begin(LocalCluster cluster, int steps, boolean outlivesAll, long seed, Consumer<String> told) {
        RandomChanges begun = new RandomChanges(cluster, steps, outlivesAll, seed, told);
        begun.thread.start();
        return begun;
    }

    private void run() {
        try {
            cluster.awaitReady(TIMEOUT);
            for (int step = 0; step < steps; step++) {
                if (random.nextInt(5) == 0 && outlivesAll) {
                    killAll();
                } else {
                    change();
                }
                awaitLevel();
            }
        } catch (ClusterException | CompletionException e) {
            failure = e.toString();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // it is closed
        } finally {
            isOver = true;
        }
    }

    private void change() {
        List<NodeProcess> nodes = cluster.nodes();
        int voters = (int) nodes.stream().filter(RandomChanges::votes).count();
        List<NodeProcess> removable =
                nodes.stream().filter(node -> voters > FEWEST || !votes(node)).toList();
        boolean adds = removable.isEmpty() || voters < MOST && random.nextBoolean();
        NodeProcess removed = adds ? null : removable.get(random.nextInt(removable.size()));
        Role role = voters == nodes.size() && random.nextInt(4) == 0 ? Role.OBSERVER : Role.VOTER;
        boolean isNewcomer = adds && random.nextInt(4) == 0;
        NodeProcess victim = nodes.get(random.nextInt(nodes.size()));
        int delayMillis = random.nextInt(adds && !isNewcomer ? 3_000 : 500); // a process takes its time to start
        int downMillis = random.nextInt(1_000);
        // A fourth node gets no vote before all three are there, and one without its disk comes back after that.
        boolean losesDisk = random.nextInt(4) == 0 && !isNewcomer && (!adds || voters > FEWEST);
        CompletableFuture<Void> changed = new CompletableFuture<>();
        CompletableFuture<Void> kill = random.nextInt(4) == 0
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> kill(
                        isNewcomer ? awaitNewcomer(nodes) : victim,
                        delayMillis,
                        downMillis,
                        losesDisk,
                        victim.equals(removed),
                        changed));
        try {
            if (removed == null) {
                add(role, nodes.get(0).config().variants());
            } else {
                cluster.remove(removed.id());
                gone.add(removed.id());
                told.accept(removed.id() + " is no member any more");
            }
        } finally {
            changed.complete(null);
        }
        kill.join();
    }

    private static boolean votes(NodeProcess node) {
        return node.config().self().role() == Role.VOTER;
    }

    /** A new node, or one that was removed before. */
    private void add(Role role, List<String> variants) {
        boolean isAgain = !gone.isEmpty() && random.nextBoolean();
        String node = isAgain ? gone.remove(random.nextInt(gone.size())) : "m" + ++added;
        cluster.add(node, role, variants);
        if (role == Role.VOTER) {
            cluster.promote(node);
        }
        told.accept(node + (role == Role.VOTER ? " is a member" : " is an observer") + (isAgain ? " again" : ""));
    }

    /** The one that is being added, as soon as it serves. */
    private NodeProcess awaitNewcomer(List<NodeProcess> before) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            for (NodeProcess node : cluster.nodes()) {
                if (!before.contains(node) && node.status().isPresent()) {
                    return node;
                }
            }
            pause((int) POLL_MILLIS);
        }
        throw new ClusterException("no new node serves in time: timeout=" + TIMEOUT);
    }

    private void kill(
            NodeProcess victim,
            int delayMillis,
            int downMillis,
            boolean losesDisk,
            boolean isRemoved,
            CompletableFuture<Void> changed) {
        pause(delayMillis);
        if (!victim.isAlive()) {
            return; // it was removed by now
        }
        told.accept("SIGKILL to " + victim.id() + (losesDisk && !isRemoved ? ", whose disk is lost" : ""));
        victim.kill();
        if (isRemoved) {
            return;
        }
        if (losesDisk) {
            changed.join(); // its configuration has to name those whom it asks for what it has lost
            victim.deleteData();
        }
        pause(downMillis);
        victim.restart();
    }

    private void killAll() {
        told.accept("SIGKILL to all");
        List<NodeProcess> nodes = cluster.nodes();
        nodes.forEach(NodeProcess::kill);
        CompletableFuture.allOf(nodes.stream()
                        .map(node -> CompletableFuture.runAsync(node::restart))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Until all nodes have what had left when this began: else the next kill may be one too many. */
    private void awaitLevel() throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        long target = cluster.awaitLeader(TIMEOUT)
                .status()
                .map(Status::getReleasedSequence)
                .orElse(0L);
        Map<NodeProcess, Status> statuses = cluster.statuses();
        while (statuses.size() < cluster.nodes().size()
                || statuses.values().stream().anyMatch(status -> status.getReleasedSequence() < target)) {
            if (System.nanoTime() - deadline > 0) {
                throw new ClusterException(
                        "the nodes do not catch up: sequence=" + target + ", they have released " + released(statuses));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            statuses = cluster.statuses();
        }
        cluster.awaitReady(TIMEOUT);
        TimeUnit.MILLISECONDS.sleep(BREATH_MILLIS);
    }

    private static Map<String, Long> released(Map<NodeProcess, Status> statuses) {
        Map<String, Long> released = new TreeMap<>();
        statuses.forEach((node, status) -> released.put(node.id(), status.getReleasedSequence()));
        return released;
    }

    private static void pause(int millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("interrupted before a kill", e);
        }
    }

    boolean isOver() {
        return isOver;
    }

    /** Adds what is not as it is to be: each node that is left is a member, and no other node, according to all of them. */
    void judge(Map<NodeProcess, Status> statuses, List<String> findings) {
        String failed = failure;
        if (failed != null) {
            findings.add("the members did not change as they were to: " + failed);
        }
        List<NodeProcess> nodes = cluster.nodes();
        List<String> expected = nodes.stream()
                .filter(RandomChanges::votes)
                .map(NodeProcess::id)
                .sorted()
                .toList();
        statuses.forEach((node, status) -> {
            List<String> voters = status.getMembersList().stream()
                    .filter(MemberStatus::getVotes)
                    .map(MemberStatus::getNode)
                    .sorted()
                    .toList();
            if (!voters.equals(expected) || status.getMembersCount() != nodes.size()) {
                findings.add(node.id() + " takes others for the members: found=" + status.getMembersList()
                        + ", expected=" + expected);
            }
        });
    }

    void awaitRecovery() throws InterruptedException {
        thread.join();
    }

    void close() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}
