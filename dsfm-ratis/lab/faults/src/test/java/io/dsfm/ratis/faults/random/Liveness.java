package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.faults.Threads;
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

    private static final Duration RETRY = Duration.ofMillis(300);

    private final Plan plan;
    private final Hosts hosts;
    private final Nemesis nemesis;
    private final Clients clients;
    private final Administration administration;
    private final Results results;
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
            Results results,
            Backlog backlog,
            Consumer<Violation> report) {
        this.plan = plan;
        this.hosts = hosts;
        this.nemesis = nemesis;
        this.clients = clients;
        this.administration = administration;
        this.results = results;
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
            boolean isDone = Patience.await(Patience.BOUND, progress, last::isDone);
            if (isDone && !last.isCompletedExceptionally()) {
                served = last.join().sequence();
                left -= window.size();
                sinceMillis = Patience.nowMillis();
                continue;
            }
            if (progress.getAsLong() > executed) {
                executed = progress.getAsLong();
                sinceMillis = Patience.nowMillis();
            }
            if (!isDone || Patience.nowMillis() - sinceMillis > Patience.BOUND.toMillis()) {
                onStuck(check, "a new client gets no result");
                return false;
            }
            lastRefusal = last.handle((result, failure) -> failure.getMessage()).join();
            Threads.start(client::close);
            Threads.pause(RETRY);
            client = clients.newClient();
        }
        return true;
    }

    private void onStuck(Check check, String what) {
        long replies = clients.replies();
        Optional<String> leader = hosts.leader();
        String reasons = describe();
        report.accept(new Violation(check, what + "; last refusal: " + lastRefusal + reasons));
        // A leader that has just been elected may be ready for a moment.
        if (leader.isPresent()
                && !Patience.await(
                        Hosts.STALL.multipliedBy(2),
                        () -> !hosts.isReady(leader.get()) || clients.replies() > replies)) {
            report.accept(new Violation(Check.FALSE_READY, leader.get() + " leads and is ready, but serves nothing"));
        }
    }

    void checkSubscribers(boolean isHistoryIntact) {
        for (Subscriber subscriber : clients.subscribers) {
            long goal = clients.goalOf(subscriber, served, isHistoryIntact);
            if (!Patience.await(SUBSCRIBER_BOUND, subscriber::last, () -> subscriber.last() >= goal)) {
                String reasons = describe();
                if (serves(Check.PROGRESS, 1, 0)) {
                    report.accept(new Violation(Check.SUBSCRIBER, subscriber + " of " + goal + reasons));
                }
                return;
            }
        }
    }

    /** The members that have no fault, and a correct variant. */
    private List<String> healthy() {
        return hosts.supervised().stream()
                .filter(node -> !nemesis.afflicted().contains(node)
                        && !administration.changing().contains(node))
                .filter(node ->
                        !plan.layout().variantsOn(node).stream().allMatch(variant -> plan.isFaulty(node, variant)))
                .toList();
    }

    boolean catchesUp() {
        for (String node : healthy()) {
            AtomicLong released = new AtomicLong();
            LongSupplier executed = backlog.watch();
            boolean isCaughtUp = Patience.await(Patience.BOUND, () -> released.get() + executed.getAsLong(), () -> {
                Status status = administration.status(node, true).join();
                released.set(status == null ? 0 : status.getReleasedSequence());
                boolean isDone = released.get() >= served || !healthy().contains(node);
                Threads.pause(isDone ? Duration.ZERO : RETRY);
                return isDone;
            });
            if (!isCaughtUp) {
                report.accept(new Violation(
                        Check.CATCH_UP, node + " stays at sequence " + released + " of " + served + describe()));
                return false;
            }
        }
        return true;
    }

    /** Repeats the inputs that have keys, and then reads the whole state. */
    Optional<List<Long>> readJournal() {
        GroupClient client = clients.newClient();
        AtomicReference<List<Long>> journal = new AtomicReference<>();
        boolean isRead = Patience.await(Patience.BOUND, clients.retryAll(client)::isDone)
                && Patience.await(
                        Patience.BOUND,
                        () -> clients.read(client, 0, Call.PROBE)
                                .handle((numbers, failure) -> {
                                    journal.set(numbers);
                                    lastRefusal = failure == null ? lastRefusal : failure.getMessage();
                                    return failure == null;
                                })
                                .join());
        if (!isRead) {
            report.accept(new Violation(
                    Check.COLD_RESTART,
                    "a retry or a query gets no answer; last refusal: " + lastRefusal + describe()));
        }
        return Optional.ofNullable(journal.get());
    }

    /** Reads all that each healthy node retains. A new result shows where its stream ends. */
    void readStreams(boolean mustRetainAll) {
        List<Subscriber> readers = healthy().stream()
                .map(node -> Subscriber.ofAll("the stream of " + node, hosts, List.of(node), results))
                .toList();
        clients.subscribers.addAll(readers);
        if (!serves(Check.COLD_RESTART, 1, 0)) {
            return;
        }
        Patience.await(SUBSCRIBER_BOUND, () -> readers.stream().allMatch(reader -> reader.last() >= served));
        if (mustRetainAll && readers.stream().noneMatch(reader -> reader.first() == 1)) {
            report.accept(new Violation(
                    Check.RETENTION,
                    "the nodes retain results from "
                            + readers.stream().map(Subscriber::first).toList() + " of " + served));
        }
    }

    void checkNoHalt() {
        hosts.leader()
                .map(node -> administration.status(node, true).join())
                .filter(Status::getHalted)
                .ifPresent(status ->
                        report.accept(new Violation(Check.FALSE_HALT, status.getNode() + ": " + describe(status))));
    }

    private String describe() {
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
                        node.getReady() ? "ready" : "not ready: " + node.getReadyReason());
    }
}
