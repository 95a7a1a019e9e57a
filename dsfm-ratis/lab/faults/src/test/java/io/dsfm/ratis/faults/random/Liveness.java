package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.faults.Threads;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.ratis.faults.random.Promise.Remedy;
import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.ratis.faults.random.Violation.Check;
import io.dsfm.ratis.proto.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Checks that the group serves, and that its status says so. A violation has each node's reason for waiting.
 *
 * <p>Threading: the run's thread, except for {@link #checkNoHalt}.
 */
final class Liveness {

    private static final int WINDOW = 32;
    /** Shorter than the group's bound, since a healthy node already has the result. */
    private static final Duration SUBSCRIBER_BOUND = Duration.ofSeconds(10);

    /** How long a leader may be ready while it serves nothing. It exceeds every limit after which the leader acts. */
    private static final Duration READY_BOUND = Duration.ofSeconds(8);

    private static final Duration RETRY = Duration.ofMillis(300);

    /** An election or a restart takes about this many fsyncs, or writes and restores of snapshots. */
    private static final int FSYNCS_MAX = 30;

    private static final int SNAPSHOTS_MAX = 4;

    /** What the plan's conditions add to each wait. */
    private final Duration allowance;

    private final Duration bound;
    private final Plan plan;
    private final Hosts hosts;
    private final Nemesis nemesis;
    private final Clients clients;
    private final Administration administration;
    private final Coverage coverage;
    private final Backlog backlog;
    private final Consumer<Violation> report;
    /** The sequence of the last result that {@link #serves} has seen. */
    private long served;

    private String lastRefusal = "none";

    Liveness(
            Plan plan,
            Hosts hosts,
            Nemesis nemesis,
            Clients clients,
            Administration administration,
            Coverage coverage,
            Backlog backlog,
            Consumer<Violation> report) {
        this.allowance = Duration.ofMillis((long) FSYNCS_MAX * plan.amountOf(Action.SLOW_FSYNC)
                + (long) SNAPSHOTS_MAX * plan.amountOf(Action.SLOW_SNAPSHOTS));
        this.bound = Patience.BOUND.plus(allowance);
        this.plan = plan;
        this.hosts = hosts;
        this.nemesis = nemesis;
        this.clients = clients;
        this.administration = administration;
        this.coverage = coverage;
        this.backlog = backlog;
        this.report = report;
    }

    /** Requires results for this many inputs of a new client. After a refusal or a lost session, another one takes over. */
    boolean serves(Check check, int inputs, int probe) {
        GroupClient client = clients.newClient();
        LongSupplier progress = backlog.watch();
        long sinceMillis = Patience.nowMillis();
        long executed = 0;
        for (int left = inputs; left > 0; ) {
            GroupClient current = client;
            List<CompletableFuture<Result>> window = Stream.generate(() -> clients.write(current, probe))
                    .limit(Math.min(left, WINDOW))
                    .toList();
            CompletableFuture<Result> last = window.get(window.size() - 1);
            boolean isDone = Patience.await(bound, progress, last::isDone);
            if (isDone && !last.isCompletedExceptionally() && clients.hasSucceeded(last.join())) {
                served = last.join().sequence();
                left -= window.size();
                sinceMillis = Patience.nowMillis();
                continue;
            }
            if (progress.getAsLong() > executed) {
                executed = progress.getAsLong();
                sinceMillis = Patience.nowMillis();
            }
            if (!isDone || Patience.nowMillis() - sinceMillis > bound.toMillis()) {
                report.accept(
                        new Violation(check, "a new client gets no result; last refusal: " + lastRefusal + describe()));
                checkNotReady();
                return false;
            }
            lastRefusal = last.handle(
                            (result, failure) -> failure == null ? "the call has failed" : failure.getMessage())
                    .join();
            clients.dismiss(client);
            Threads.pause(RETRY);
            client = clients.newClient();
        }
        clients.dismiss(client);
        return true;
    }

    LongSupplier watchBacklog() {
        return backlog.watch();
    }

    /** The group may wait, but must then say so. */
    void checkServesOrIsNotReady() {
        long replies = clients.replies();
        clients.write(clients.newClient(), 0);
        boolean isTrue = Patience.await(
                READY_BOUND.plus(allowance), backlog.watch(), () -> clients.replies() > replies || !isReady());
        if (!isTrue) {
            checkNotReady();
        }
    }

    /** A leader that has just been elected may be ready for a moment. */
    private void checkNotReady() {
        long replies = clients.replies();
        if (!Patience.await(Settings.STALL, () -> clients.replies() > replies || !isReady())) {
            report.accept(new Violation(Check.FALSE_READY, "the group is ready, but serves nothing" + describe()));
        }
    }

    /** The leader speaks for the group. Without one, no node may be ready. */
    private boolean isReady() {
        return hosts.leader().map(List::of).orElseGet(hosts::running).stream().anyMatch(hosts::isReady);
    }

    /** Requires the last served result for the old subscribers, and for new ones. */
    boolean servesSubscribers(boolean isHistoryIntact) {
        clients.subscribers.forEach(Subscriber::hurry);
        List<Subscriber> added = clients.subscribeAtEachNode(false);
        boolean areServed = areSubscribersServed(isHistoryIntact);
        if (areServed) {
            checkRetention(added);
        }
        clients.unsubscribe(added);
        return areServed;
    }

    private boolean areSubscribersServed(boolean isHistoryIntact) {
        for (Subscriber subscriber : clients.subscribers) {
            long goal = clients.goalOf(subscriber, served, isHistoryIntact);
            LongSupplier executed = backlog.watch();
            if (!Patience.await(
                    SUBSCRIBER_BOUND.plus(allowance),
                    () -> subscriber.last() + executed.getAsLong(),
                    () -> subscriber.last() >= goal)) {
                Violation violation = new Violation(
                        Check.SUBSCRIBER, "result " + goal + " is released, but " + subscriber + describe());
                if (serves(Check.PROGRESS, 1, 0)) { // otherwise the whole group has stopped meanwhile
                    report.accept(violation);
                }
                return false;
            }
        }
        return true;
    }

    /** A node's stream starts again at a snapshot that it takes from another node, or after a revocation. */
    private void checkRetention(List<Subscriber> readers) {
        int restarts = coverage.count(Coverage.SNAPSHOT_INSTALLED) + coverage.count(Coverage.NODE_REBUILT);
        boolean mustRetainAll = !plan.has(Trait.SHORT_RETENTION)
                && restarts < healthy().size()
                && plan.bugs().stream().noneMatch(Bug::isHarmful);
        List<Long> oldest = readers.stream().map(Subscriber::first).toList();
        if (mustRetainAll
                && !oldest.contains(1L)
                && !Patience.await(SUBSCRIBER_BOUND.plus(allowance), this::findsFirstResult)) {
            report.accept(
                    new Violation(Check.RETENTION, "no node retains the first result: oldest=" + oldest + describe()));
        }
    }

    /** Nodes that have just started may have redirected every reader to one node. A subscription to a sequence tries them all. */
    private boolean findsFirstResult() {
        Threads.pause(RETRY);
        StreamOptions options =
                StreamOptions.builder(Clients.addressesOf(healthy())).from(1).build();
        try (ResultStream stream = ResultStream.open(options, hosts.transport(Clients.ENDPOINT))) {
            return stream.take(Settings.STALL) != null;
        } catch (StreamEndedException e) {
            return false;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Whether every faulty instance must become healthy again, without an operator. */
    private boolean mustRebuild() {
        // A node's only instance needs a state that a majority of the voters confirm.
        boolean canConfirm =
                nemesis.afflicted().isEmpty() || plan.layout().variantsOn("n1").size() > 1;
        return canConfirm
                && !plan.bugs().isEmpty()
                && plan.bugs().stream().allMatch(Bug::endsWithRebuild)
                && Promise.of(plan.layout(), plan.bugs()).remedy() == Remedy.NONE;
    }

    /** The members that have no fault, and a variant that is correct or must be rebuilt. */
    List<String> healthy() {
        return hosts.supervised().stream()
                .filter(node -> !nemesis.afflicted().contains(node)
                        && !administration.changing().contains(node))
                .filter(node -> mustRebuild()
                        || !plan.layout().variantsOn(node).stream().allMatch(variant -> plan.isFaulty(node, variant)))
                .toList();
    }

    boolean catchesUp() {
        for (String node : healthy()) {
            AtomicLong released = new AtomicLong();
            LongSupplier executed = backlog.watch();
            boolean isCaughtUp =
                    Patience.await(bound, () -> Math.min(released.get(), served) + executed.getAsLong(), () -> {
                        Status status =
                                administration.status(node, !mustRebuild()).join();
                        released.set(status == null ? 0 : status.getReleasedSequence());
                        boolean isDone = (released.get() >= served && isRebuilt(status))
                                || !healthy().contains(node);
                        Threads.pause(isDone ? Duration.ZERO : RETRY);
                        return isDone;
                    });
            if (!isCaughtUp) {
                report.accept(new Violation(
                        Check.CATCH_UP,
                        node + " does not recover: released=" + released + ", needed=" + served + describe()));
                return false;
            }
        }
        return true;
    }

    private boolean isRebuilt(Status node) {
        return !mustRebuild()
                || node.getInstancesList().stream()
                        .allMatch(instance -> instance.getState().equals("trusted"));
    }

    /** Requires an outcome for every input in flight, and the end of a member change that no damaged node holds up. */
    boolean finishesPendingWork() {
        if (!Patience.await(bound, clients::replies, clients.history::areWritesDone)) {
            report.accept(new Violation(Check.COLD_RESTART, "an earlier session gets no result" + describe()));
            return false;
        }
        return endsMemberChange(Check.COLD_RESTART);
    }

    boolean finishes(Step change, CompletableFuture<?> ended) {
        boolean isDone = Patience.await(
                bound,
                watchMemberChange(),
                () -> ended.isDone() && administration.changing().isEmpty());
        if (!isDone) {
            report.accept(new Violation(Check.PROGRESS, "the member change does not end: " + change + describe()));
        }
        return isDone;
    }

    private LongSupplier watchMemberChange() {
        LongSupplier replayed = backlog.watch();
        return () -> replayed.getAsLong() + administration.changeSteps();
    }

    boolean endsMemberChange(Check check) {
        boolean areAllHealthy =
                nemesis.afflicted().isEmpty() && plan.bugs().stream().noneMatch(Bug::isHarmful);
        if (areAllHealthy
                && !Patience.await(
                        bound,
                        watchMemberChange(),
                        () -> administration.changing().isEmpty())) {
            report.accept(new Violation(check, "the member change does not end" + describe()));
            return false;
        }
        return true;
    }

    /** Repeats the inputs that have keys, and then reads the whole state. */
    Optional<List<Long>> readJournal() {
        return require(
                        Check.COLD_RESTART,
                        "a retry",
                        client -> clients.retryAll(client).thenApply(done -> true))
                .flatMap(done -> require(Check.COLD_RESTART, "a query", client -> clients.read(client, 0, Call.PROBE)));
    }

    boolean answersQuery() {
        return require(Check.PROGRESS, "a query", client -> clients.read(client, 1, 0))
                .isPresent();
    }

    /** Repeats a request with new clients until it succeeds. */
    private <T> Optional<T> require(Check check, String what, Function<GroupClient, CompletableFuture<T>> request) {
        AtomicReference<CompletableFuture<T>> attempt = new AtomicReference<>(request.apply(clients.newClient()));
        boolean isAnswered = Patience.await(bound, backlog.watch(), () -> {
            if (attempt.get().isCompletedExceptionally()) {
                lastRefusal = attempt.get()
                        .handle((answer, failure) -> failure.getMessage())
                        .join();
                Threads.pause(RETRY);
                attempt.set(request.apply(clients.newClient()));
            }
            return attempt.get().isDone() && !attempt.get().isCompletedExceptionally();
        });
        if (!isAnswered) {
            report.accept(new Violation(check, what + " gets no answer; last refusal: " + lastRefusal + describe()));
            return Optional.empty();
        }
        return Optional.of(attempt.get().join());
    }

    void checkNoHalt() {
        hosts.leader()
                .map(node -> administration.status(node, true).join())
                .filter(Status::getHalted)
                .ifPresent(status ->
                        report.accept(new Violation(Check.FALSE_HALT, status.getNode() + ": " + describe(status))));
    }

    String describe() {
        Map<String, CompletableFuture<Status>> statuses = new TreeMap<>();
        hosts.supervised().forEach(node -> statuses.put(node, administration.status(node, false)));
        StringBuilder text = new StringBuilder();
        statuses.forEach((node, asked) -> {
            Status status =
                    asked.join() == null ? administration.status(node, true).join() : asked.join();
            List<String> exits = hosts.exitsOf(node);
            text.append("\n  ")
                    .append(node)
                    .append(' ')
                    .append(nemesis.faultsOf(node))
                    .append(": ");
            text.append(status == null ? "no status" : describe(status));
            text.append(exits.isEmpty() ? "" : "; exit " + exits.size() + ": " + exits.get(exits.size() - 1));
        });
        return text.toString();
    }

    private static String describe(Status node) {
        List<String> instances = node.getInstancesList().stream()
                .map(instance -> instance.getVariant() + " " + instance.getState() + " at " + instance.getSequence())
                .toList();
        return "%s, term=%d, last=%d, commit=%d, released=%d, %s, %s"
                .formatted(
                        node.getRole(),
                        node.getTerm(),
                        node.getLastLogIndex(),
                        node.getCommitIndex(),
                        node.getReleasedSequence(),
                        instances,
                        node.getReady()
                                ? "ready"
                                : "not ready: " + node.getReadyReason() + " (" + node.getWaitReason() + ")");
    }
}
