package io.dsfm.ratis.faults;

import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs one case: prepares a group, interrupts the protocol, heals everything, and checks the guarantees. */
final class Trial {

    private static final Duration USUAL_FLUSH_PAUSE = Duration.ofMillis(5);
    /** Longer than it takes to send an entry and to kill its sender. */
    private static final Duration LONG_FLUSH_PAUSE = Duration.ofMillis(100);
    /** Long enough for every election timeout to expire, and for the election to end. */
    static final Duration FAULT_TIME = Cluster.ELECTION_MAX.multipliedBy(5).dividedBy(2);
    /** A protocol's last messages may follow its end. */
    static final Duration TRAILING_TIME = Duration.ofMillis(300);

    /** A leader follows up on inputs with a checkpoint. */
    private static final Duration CHECKPOINT_TIME = Duration.ofMillis(100);

    private static final long READ_MILLIS = 60;
    private static final long WRITE_MILLIS = 40;

    private final Case test;
    private final Stage stage;
    private final Trap trap;
    private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
    private CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(null);

    /**
     * How a case ended.
     *
     * @param passed the points that the run passed before its fault
     * @param isInjected false if the run had no fault, or did not come to its point
     * @param failure null if all checks passed
     */
    record Outcome(
            Case test,
            List<Point> passed,
            boolean isInjected,
            @Nullable String failure) {}

    private Trial(Case test, Stage stage) {
        this.test = test;
        this.stage = stage;
        this.trap = new Trap(test, stage);
    }

    static Outcome run(Case test, Path directory) {
        Cluster cluster = new Cluster(directory, test.release(), flushPause(test), test.protocol());
        cluster.variants = test.defect() == null ? null : new Variants(test.defect());
        List<String> failures = new ArrayList<>();
        Trial trial;
        try (Stage stage = new Stage(cluster, Stage.nodes(test.protocol().grows() ? 1 : test.voters()))) {
            trial = new Trial(test, stage);
            try {
                trial.run();
            } catch (AssertionError | RuntimeException e) {
                failures.add(e.getMessage() + " [" + directory.getFileName() + ": " + stage.operator.describe() + "]");
            }
        }
        failures.addAll(0, cluster.failures());
        if (trial.stage.traffic.violation() != null) {
            failures.add(0, trial.stage.traffic.violation());
        }
        try {
            FileTree.delete(directory);
        } catch (IOException e) {
            failures.add("the nodes' files cannot be deleted: " + e);
        }
        String failure = failures.isEmpty() ? null : String.join("; ", failures);
        return new Outcome(test, trial.trap.passed(), trial.trap.sprung.isDone(), failure);
    }

    static Duration flushPause(Case test) {
        return test.fault() == Fault.KILL_SENDER_UNFLUSHED ? LONG_FLUSH_PAUSE : USUAL_FLUSH_PAUSE;
    }

    private void run() {
        try {
            CompletableFuture<Runnable> prepared = inBackground(this::prepare);
            Threads.await(Stage.BOUND.multipliedBy(2), prepared); // it has several steps
            recover(interrupt(Operator.require("the preparation", prepared)));
        } finally {
            load.shutdownNow();
        }
    }

    private Runnable prepare() throws Exception {
        if (test.protocol() != Protocol.BOOTSTRAP) {
            stage.founders.forEach(node -> stage.cluster.start(node, stage.founders, false));
            stage.commit();
            if (test.protocol().grows()) {
                grow();
            }
            Operator.require("all nodes catch up", stage.operator::isSettled);
            stage.leader = stage.operator.leader().map(Status::getNode).orElse("n1");
        }
        Runnable protocol = test.protocol().prepare(stage);
        boolean isServing = test.protocol() != Protocol.BOOTSTRAP && test.protocol() != Protocol.CHOOSE;
        if (isServing && stage.unavailable.isEmpty()) {
            awaitReadsOnly();
        }
        return protocol;
    }

    /** A leader with an uncommitted entry holds its answers back, which would hide a stale read. */
    private void awaitReadsOnly() {
        long before;
        do {
            before = lastIndex();
            Operator.require("a read", stage.read());
            Threads.pause(CHECKPOINT_TIME);
        } while (lastIndex() != before);
    }

    private long lastIndex() {
        return stage.operator.leader().map(Status::getLastLogIndex).orElse(0L);
    }

    private void grow() {
        stage.operator.snapshot("n1");
        for (String node : Stage.nodes(test.voters()).subList(1, test.voters())) {
            Protocol.addLearner(stage, node);
            stage.expectVoter(node, true);
            stage.operator.promote(node);
            stage.configurations.remove(0);
        }
        stage.commit();
    }

    /** Runs the protocol into the fault, and lets the fault take effect. Returns the protocol's end. */
    private CompletableFuture<?> interrupt(Runnable protocol) {
        load.scheduleWithFixedDelay(stage::readEverywhere, 0, READ_MILLIS, TimeUnit.MILLISECONDS);
        if (test.isBusy()) {
            load.scheduleWithFixedDelay(this::writeIfIdle, 0, WRITE_MILLIS, TimeUnit.MILLISECONDS);
        }
        stage.cluster.links().intercept(message -> {
            if (!stage.slowCommit.tryHold(message)) {
                trap.accept(message);
                stage.onMessage(message);
            }
        });
        CompletableFuture<?> done = CompletableFuture.runAsync(protocol, Threads::start);
        // A protocol that cuts a link itself may be unable to end before it is healed.
        Threads.await(FAULT_TIME.multipliedBy(6), CompletableFuture.anyOf(trap.sprung, done));
        if (Threads.await(TRAILING_TIME, trap.sprung)) {
            CompletableFuture<?> write = stage.write();
            boolean isOver = test.fault() == Fault.LOSE_REPLY || test.fault() == Fault.KILL_ALL;
            Threads.pause(isOver ? TRAILING_TIME : FAULT_TIME);
            if (hasQuorum(trap.sprung.join())) {
                Operator.require(
                        "a write during the fault, which leaves a quorum",
                        () -> write.isDone()
                                || isResultOutOfReach(trap.sprung.join())
                                || isDisputed(trap.sprung.join()));
                write.getNow(null); // throws if the write has failed
            }
        }
        return done;
    }

    /** A call with a checkpoint cannot fail, so the group waits if the fault has hit every voter that can finish it. */
    private boolean isResultOutOfReach(Message at) {
        SlowCall call = stage.cluster.slowCall;
        return !call.unable.isEmpty()
                && stage.traffic.hasCheckpoint(call.sequence)
                && stage.voters().stream()
                        .filter(voter -> !call.unable.contains(voter))
                        .allMatch(victims(at)::contains);
    }

    private boolean isDisputed(Message at) {
        return stage.disagreement != null && stage.disagreement.mayWaitFor(victims(at));
    }

    private void writeIfIdle() {
        if (lastWrite.isDone()) {
            lastWrite = stage.write();
        }
    }

    /** Whether the nodes that the fault spares are a majority of each set of voters, and the writer can reach them. */
    private boolean hasQuorum(Message at) {
        if (at.from().equals(Stage.WRITER) || at.to().equals(Stage.WRITER)) {
            return false;
        }
        if (test.fault() == Fault.LOSE_REPLY) {
            return hasQuorumWithout("");
        }
        return test.fault() != Fault.KILL_ALL && victims(at).stream().allMatch(this::hasQuorumWithout);
    }

    private List<String> victims(Message at) {
        return switch (test.fault()) {
            case LOSE_REPLY -> List.of();
            case CUT_FORWARD, CUT_BACK, CUT_BOTH -> List.of(at.from(), at.to());
            case ISOLATE_SENDER, KILL_SENDER, KILL_SENDER_UNFLUSHED -> List.of(at.from());
            case KILL_RECEIVER -> List.of(at.to());
            case KILL_LEADER -> List.of(stage.leader);
            case KILL_ALL -> stage.voters();
        };
    }

    private boolean hasQuorumWithout(String node) {
        Set<String> missing = new HashSet<>(stage.unavailable);
        missing.add(node);
        return stage.configurations.stream().allMatch(voters -> {
            List<String> present =
                    voters.stream().filter(voter -> !missing.contains(voter)).toList();
            boolean isConnected = present.stream()
                    .allMatch(from -> present.stream()
                            .noneMatch(to -> stage.cluster.links().isCut(from, to)));
            return isConnected && present.size() > voters.size() / 2;
        });
    }

    private void recover(CompletableFuture<?> done) {
        stage.cluster.links().intercept(message -> {
            stage.cluster.links().pass(message);
            stage.onMessage(message);
        });
        stage.cluster.heal();
        Operator.require("a write after healing", stage.write());
        load.shutdown();
        Operator.require("the end of the load", load::isTerminated);
        Operator.require("the end of the protocol", done);
        Operator.require("all members catch up", stage.operator::isSettled);
        List<String> voters = stage.voters().stream().sorted().toList();
        Operator.require(
                "the voters are " + voters,
                () -> stage.operator
                        .leader()
                        .map(Operator::voters)
                        .filter(voters::equals)
                        .isPresent());
        check();
    }

    private void check() {
        Operator.require("the end of all writes", stage.history::areWritesDone);
        List<Long> last = Operator.require("a read after healing", stage.read());
        requireNone(stage.history.violation(last));
        if (test.protocol().hasSlowCall()) {
            checkDecision(last);
        }
        if (stage.disagreement != null) {
            stage.disagreement.check();
        }
    }

    /** The reply to a write has its place in the journal, so equal outputs show that the slow call had the same effect. */
    private void checkDecision(List<Long> last) {
        List<String> unable = stage.cluster.slowCall.unable;
        if (unable.size() == 1 && !last.contains(SlowCall.NUMBER)) {
            throw new AssertionError("a call has failed, although only one voter could not finish it");
        }
        Operator.require("a late retry of the slow call", stage.submitSlowCall());
        Operator.require("a write after the slow call", stage.write());
        Operator.require("all nodes have the same decision and outputs", () -> {
            List<Status> nodes = voterStatuses();
            return nodes.size() == stage.voters().size() && SlowCall.isAgreed(nodes);
        });
        List<Status> nodes = voterStatuses();
        requireNone(stage.cluster.slowCall.violation(last, nodes.get(0).getSkippedInputsList()));
        for (Status node : nodes) {
            // The rebuild after a divergence would hide an instance that has defied the decision.
            if (node.getDivergences() > 0 && !unable.contains(node.getNode())) {
                throw new AssertionError(
                        "an instance has diverged: node=" + node.getNode() + ", " + node.getLastDivergence());
            }
        }
    }

    private List<Status> voterStatuses() {
        return stage.operator.statuses(false).stream()
                .filter(node -> stage.voters().contains(node.getNode()))
                .toList();
    }

    private static void requireNone(@Nullable String violation) {
        if (violation != null) {
            throw new AssertionError(violation);
        }
    }

    private static <T> CompletableFuture<T> inBackground(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Threads.start(() -> {
            try {
                result.complete(task.call());
            } catch (Exception | AssertionError e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }
}
