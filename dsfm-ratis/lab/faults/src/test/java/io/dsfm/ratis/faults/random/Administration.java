package io.dsfm.ratis.faults.random;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.Fingerprint;
import io.dsfm.ratis.faults.Console;
import io.dsfm.ratis.faults.Operator;
import io.dsfm.ratis.faults.Threads;
import io.dsfm.ratis.proto.Activate;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.SnapshotRequest;
import io.dsfm.ratis.proto.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Carries out the operator's steps. A request that the group refuses has no effect, and is not a failure.
 *
 * <p>Threading: any thread. Each step runs on its own, so that it overlaps with the faults.
 */
final class Administration implements AutoCloseable {

    /** How long a rollback, a skip or a decision waits for its occasion. */
    private static final Duration WATCH = Duration.ofMillis(1_500);

    record Backup(ByteString bytes, long throughIndex) {}

    private final Operator operator;
    final List<Backup> backups = new CopyOnWriteArrayList<>();

    private final Plan plan;
    private final Hosts hosts;
    private final Coverage coverage;
    private final Disturbances disturbances;
    private final Console console;
    private final Settlement settlement;
    private final Path jar;
    private final AtomicInteger changeSteps = new AtomicInteger();
    private final AtomicInteger skipped = new AtomicInteger();
    private volatile List<String> changing = List.of();

    Administration(
            Plan plan,
            Hosts hosts,
            Application application,
            Results results,
            Disturbances disturbances,
            Coverage coverage)
            throws IOException {
        this.plan = plan;
        this.hosts = hosts;
        this.coverage = coverage;
        this.disturbances = disturbances;
        this.jar = application.writeJar(hosts.file("next.jar"));
        this.console = new Console(hosts.transport("console"));
        this.operator = new Operator(hosts, console);
        this.settlement = new Settlement(plan, operator, results, coverage);
    }

    /** The future completes when the step has ended, with or without an effect. */
    CompletableFuture<?> begin(Step step, List<String> targets) {
        coverage.note(step + " at " + targets);
        Runnable task = () -> {
            try {
                if (run(step, targets)) {
                    coverage.onEffect(step);
                }
            } catch (CompletionException
                    | CancellationException
                    | RejectedExecutionException
                    | IOException
                    | AssertionError e) {
                coverage.note(step + " has no effect: " + e);
            }
        };
        return CompletableFuture.runAsync(task, Threads::start);
    }

    private boolean run(Step step, List<String> targets) throws IOException {
        Optional<Status> leader =
                hosts.leader().map(node -> console.status(node, true).join());
        return switch (step.action()) {
            case SNAPSHOT -> snapshot(targets);
            case TRANSFER -> leader.isPresent() && transfer(leader.get(), new Random(step.dice()));
            case MEMBER_CHANGE -> disturbances.during(() -> replace(step, targets.get(0)));
            case DEPLOY -> deploy();
            case ROLLBACK ->
                Threads.await(WATCH, this::isDeployed)
                        && activate(Activate.newBuilder().setVersion(1));
            case BACKUP ->
                leader.isPresent() && backUp(targets.get(0), leader.get().getCommitIndex());
            case SKIP -> Threads.await(WATCH, this::trySkip);
            case SETTLE -> Threads.await(WATCH, this::trySettle);
            default -> throw new IllegalArgumentException("not an operator's step: " + step);
        };
    }

    private boolean snapshot(List<String> nodes) {
        List<CompletableFuture<Boolean>> taken = nodes.stream()
                .map(node -> console.ask(
                                node,
                                id -> ClientFrame.newBuilder()
                                        .setSnapshot(
                                                SnapshotRequest.newBuilder().setCorrelationId(id)))
                        .handle((reply, failure) -> failure == null))
                .toList();
        return taken.stream().anyMatch(CompletableFuture::join);
    }

    private boolean transfer(Status leader, Random random) {
        List<String> others = hosts.supervised().stream()
                .filter(node -> !node.equals(leader.getNode()))
                .toList();
        disturbances.during(() -> operator.transfer(leader, others.get(random.nextInt(others.size())))
                .join());
        return true;
    }

    /** Asks the leader to hand over, and returns its refusal or the empty string. */
    String transferTo(String node) {
        return hosts.leader()
                .map(leader -> Status.newBuilder().setNode(leader).build())
                .map(leader -> disturbances.during(() -> operator.transfer(leader, node)
                        .handle((done, failure) -> failure == null ? "" : failure.toString())
                        .join()))
                .orElse("there is no leader");
    }

    /** Unlike the other steps, it is repeated until it succeeds. */
    private boolean replace(Step step, String node) {
        changing = List.of(node, plan.newcomer());
        hosts.supervise(plan.newcomer());
        operator.add(plan.newcomer());
        coverage.onEffect(step); // even if the change gets no further
        changeSteps.incrementAndGet();
        operator.promote(plan.newcomer());
        changeSteps.incrementAndGet();
        operator.remove(node);
        hosts.retire(node);
        changing = List.of();
        return true;
    }

    /** Grows when a change of the members gets a step further. */
    int changeSteps() {
        return changeSteps.get();
    }

    /** The nodes that are joining or leaving. */
    List<String> changing() {
        return changing;
    }

    /** Like the command, it sends the jar to every node first. */
    private boolean deploy() throws IOException {
        for (String node : hosts.supervised()) {
            operator.stage(node, jar);
        }
        return activate(Activate.newBuilder().setVersion(2).setJar(Fingerprint.ofContent(jar)));
    }

    private boolean isDeployed() {
        return operator.leader()
                .filter(leader -> leader.getSpecificationVersion() == 2)
                .isPresent();
    }

    private boolean activate(Activate.Builder request) {
        Optional<String> leader = hosts.leader();
        leader.ifPresent(node -> console.ask(
                        node, id -> ClientFrame.newBuilder().setActivate(request.setCorrelationId(id)))
                .join());
        return leader.isPresent();
    }

    private boolean backUp(String node, long throughIndex) throws IOException {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        BackupPiece piece = fetch(
                node, BackupRequest.newBuilder().setThroughIndex(throughIndex).setWithJars(true));
        piece.getData().writeTo(backup);
        while (!piece.getLast()) {
            piece = fetch(node, BackupRequest.newBuilder().setBackupId(piece.getBackupId()));
            piece.getData().writeTo(backup);
        }
        return backups.add(new Backup(ByteString.copyFrom(backup.toByteArray()), throughIndex));
    }

    private BackupPiece fetch(String node, BackupRequest.Builder request) {
        return console.ask(node, id -> ClientFrame.newBuilder().setBackup(request.setCorrelationId(id)))
                .join()
                .getBackupPiece();
    }

    /** Skips the input on which nodes are stuck, and returns whether another input has been skipped. */
    boolean trySkip() {
        operator.trySkip();
        int now = operator.statuses(false).stream()
                .mapToInt(Status::getSkippedInputsCount)
                .max()
                .orElse(0);
        return skipped.getAndAccumulate(now, Math::max) < now;
    }

    boolean trySettle() {
        return settlement.tryDecide();
    }

    CompletableFuture<Status> status(String node, boolean isBrief) {
        return console.status(node, isBrief).exceptionally(failure -> null);
    }

    @Override
    public void close() {
        operator.close();
        console.close();
    }
}
