package io.dsfm.check.run;

import io.dsfm.check.observed.Observations;
import io.dsfm.check.observed.Observations.Problem;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeDeath;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks the nodes for their status, and collects the problems in it. A restart resets a node's counters, so ask before each
 * fault.
 *
 * <p>Threading: one thread.
 */
final class GroupWatch {

    private static final long POLL_MILLIS = 100;

    /** A node that a partition leaves behind the others says this, and tries again. */
    private static final Pattern CUT_OFF =
            Pattern.compile("this node's own snapshot: too few voters could take a digest .*?attempts=\\d+");

    private final LocalCluster cluster;
    private final Set<Problem> problems = new LinkedHashSet<>();

    GroupWatch(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Reports a problem of a node. Any further lines of the text are the end of its log. */
    void report(String text) {
        String[] parts = text.split("\\R", 2);
        report(new Problem(Problem.Kind.NODE, parts[0], parts.length > 1 ? parts[1] : ""));
    }

    void report(Problem problem) {
        problems.add(problem);
    }

    boolean hasProblem() {
        return !problems.isEmpty();
    }

    List<Problem> problems() {
        return List.copyOf(problems);
    }

    /** Asks all nodes once, and returns whether the group is still free of problems. */
    boolean poll() {
        if (!hasProblem()) {
            statuses();
        }
        return !hasProblem();
    }

    /** Waits until the group has a leader and every node is ready. Returns false if there is a problem instead. */
    boolean awaitReady(Duration timeout) throws InterruptedException {
        return await(timeout, "recover", statuses -> {
            boolean areReady = statuses.values().stream().allMatch(Status::getReady);
            return areReady && LocalCluster.leader(statuses).isPresent();
        });
    }

    /** Returns the highest index of any node's snapshot. */
    long snapshotIndex() {
        return statuses().values().stream()
                .mapToLong(Status::getSnapshotIndex)
                .max()
                .orElse(0);
    }

    /** Waits until a node is ready with a snapshot after this index. Returns the snapshot's index, or nothing if there is a problem. */
    OptionalLong awaitSnapshot(NodeProcess node, long afterIndex, Duration timeout) throws InterruptedException {
        AtomicLong index = new AtomicLong();
        boolean isInstalled = await(timeout, "transfer a snapshot to " + node.id(), statuses -> {
            Status status = Objects.requireNonNull(statuses.get(node));
            index.set(status.getSnapshotIndex());
            return status.getReady() && status.getSnapshotIndex() > afterIndex;
        });
        return isInstalled ? OptionalLong.of(index.get()) : OptionalLong.empty();
    }

    /**
     * Returns the state of every instance at or after a sequence, once that state is committed. Timers may keep firing, so
     * the instances need not be at the same sequence. Returns nothing if there is a problem.
     */
    List<Observations.InstanceState> committedStates(long sequence, Duration timeout) throws InterruptedException {
        Map<NodeProcess, Status> samples = new LinkedHashMap<>();
        boolean isCommitted = await(timeout, "execute all acknowledged calls", statuses -> {
            boolean areConfirmed = true;
            for (Map.Entry<NodeProcess, Status> now : statuses.entrySet()) {
                Status sample = samples.get(now.getKey());
                // A new leader may have replaced the entries that the sample had executed.
                if (sample == null || sample.getTerm() != now.getValue().getTerm() || !hasReached(sample, sequence)) {
                    samples.put(now.getKey(), now.getValue());
                    areConfirmed = false;
                } else {
                    areConfirmed &= isCommitted(sample, now.getValue().getCommitIndex());
                }
            }
            return areConfirmed;
        });
        return isCommitted
                ? samples.values().stream().flatMap(GroupWatch::states).toList()
                : List.of();
    }

    private static boolean hasReached(Status node, long sequence) {
        return node.getInstancesList().stream().allMatch(instance -> instance.getSequence() >= sequence);
    }

    private static boolean isCommitted(Status sample, long commitIndex) {
        return sample.getInstancesList().stream().allMatch(instance -> instance.getAppliedIndex() <= commitIndex);
    }

    private static Stream<Observations.InstanceState> states(Status node) {
        return node.getInstancesList().stream()
                .map(instance -> new Observations.InstanceState(
                        instance.getVariant() + " on " + node.getNode(), instance.getSequence(), instance.getDigest()));
    }

    /** Polls until all nodes answer and the condition holds. A timeout is a problem. */
    private boolean await(Duration timeout, String goal, Predicate<Map<NodeProcess, Status>> isReached)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!hasProblem()) {
            Map<NodeProcess, Status> statuses = statuses();
            if (statuses.size() == cluster.nodes().size() && isReached.test(statuses)) {
                break;
            }
            if (System.nanoTime() - deadline > 0) {
                report("the group did not " + goal + " within " + timeout.toSeconds() + " s: " + readiness(statuses));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return !hasProblem();
    }

    private String readiness(Map<NodeProcess, Status> statuses) {
        return cluster.nodes().stream()
                .map(node -> node.id() + ": "
                        + (statuses.containsKey(node) ? statuses.get(node).getReadyReason() : "no answer"))
                .collect(Collectors.joining("; "));
    }

    private Map<NodeProcess, Status> statuses() {
        Map<NodeProcess, Status> statuses = cluster.statuses();
        statuses.values().forEach(this::inspect);
        for (NodeDeath death : cluster.deaths()) {
            report(death.node() + " exited with code " + death.exitStatus() + "\n" + death.logTail());
        }
        return statuses;
    }

    /** A quarantine alone is no problem, since a node that has missed a deploy is in one until it has fetched the jar. */
    private void inspect(Status node) {
        if (node.getDivergences() > 0) {
            report(new Problem(
                    Problem.Kind.DIVERGENCE,
                    node.getNode() + " reports a divergence: " + node.getLastDivergence(),
                    ""));
        }
        if (hasSnapshotTrouble(node)) {
            report(node.getNode() + " has trouble with a snapshot: " + node.getSnapshotTrouble());
        }
        for (InstanceStatus instance : node.getInstancesList()) {
            if (instance.hasStuck()) {
                report(node.getNode() + " has an instance of " + instance.getVariant()
                        + " that threw or is stuck in a call");
            }
        }
    }

    static boolean hasSnapshotTrouble(Status node) {
        return !CUT_OFF.matcher(node.getSnapshotTrouble()).replaceAll("").isEmpty();
    }
}
