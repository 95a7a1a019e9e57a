package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.faults.Threads;
import io.dsfm.ratis.faults.random.Step.Target;
import io.dsfm.ratis.faults.random.Violation.Check;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Checks what a group without faults promises under each condition. A promise must come true within {@link #BOUND}, which leaves
 * time to adapt, as by a transfer. A busy machine thus only delays the check.
 *
 * <p>Threading: the run's thread.
 */
final class ProgressPromises {

    private static final Duration BOUND = Duration.ofSeconds(8);

    /** The time for a reply, apart from what the condition itself adds. */
    private static final Duration REPLY = Duration.ofSeconds(1);

    private static final int REQUESTS_IN_A_ROW = 3;

    /** A request waits for the fsync in progress and for its own, on the leader and on a follower. */
    private static final int FSYNCS_PER_REQUEST = 4;

    /** A faster disk is not clearly slower than the others, on a busy machine. */
    private static final Duration SLOW_FSYNC_MIN = Duration.ofMillis(300);

    /** A request crosses four links, each with jitter, and may wait for an earlier entry. */
    private static final int DELAYS_PER_REQUEST = 10;

    private static final int CAPACITY_PERCENT_MIN = 50;

    /** Long enough for a backlog to exceed the deadline at twice the capacity. */
    private static final Duration OVERLOAD_WINDOW = Duration.ofSeconds(2);

    private final Conditions conditions;
    private final Clients clients;
    private final Hosts hosts;
    private final Bugs bugs;
    private final Results results;
    private final Consumer<Violation> report;

    ProgressPromises(
            Conditions conditions,
            Clients clients,
            Hosts hosts,
            Bugs bugs,
            Results results,
            Consumer<Violation> report) {
        this.conditions = conditions;
        this.clients = clients;
        this.hosts = hosts;
        this.bugs = bugs;
        this.results = results;
        this.report = report;
    }

    /** Tries one condition on its own, and returns whether its promise holds. */
    boolean check(Step step) {
        List<String> nodes = conditions.begin(step);
        Duration time = Duration.ofMillis(step.amount());
        try {
            return switch (step.action()) {
                case OVERLOAD -> answersHalfOfCapacity(step);
                case BULK_CLIENT -> {
                    Patience.pace(REPLY);
                    yield replies(step, REPLY.multipliedBy(2));
                }
                case LEAK -> {
                    Patience.await(BOUND, bugs.leak::isFull);
                    Patience.pace(REPLY); // for the node to notice
                    yield replies(step, REPLY);
                }
                case SLOW_FSYNC ->
                    step.target() == Target.ALL || time.compareTo(SLOW_FSYNC_MIN) < 0
                            ? replies(step, REPLY.plus(time.multipliedBy(FSYNCS_PER_REQUEST)))
                            : streamsDespite(step, nodes.get(0), time);
                case LONG_LINKS -> replies(step, REPLY.plus(time.multipliedBy(DELAYS_PER_REQUEST)));
                case SLOW_SNAPSHOTS, FSYNC_SPIKES -> replies(step, REPLY.plus(time.multipliedBy(2)));
                default -> replies(step, REPLY);
            };
        } finally {
            conditions.end(condition -> true);
        }
    }

    private boolean answersHalfOfCapacity(Step step) {
        long needed = OVERLOAD_WINDOW.dividedBy(HeavyLoad.OVERLOAD_CALL) * CAPACITY_PERCENT_MIN / 100;
        Patience.pace(OVERLOAD_WINDOW);
        return require(step, CAPACITY_PERCENT_MIN + "% of the capacity is answered within the deadline", () -> {
            long before = conditions.answeredInOverload();
            Patience.pace(OVERLOAD_WINDOW);
            return conditions.answeredInOverload() - before >= needed;
        });
    }

    private boolean replies(Step step, Duration limit) {
        return requireInARow(step, "a small client gets replies within " + limit.toMillis() + " ms", client -> {
            CompletableFuture<Result> reply = clients.write(client, 0);
            return Threads.await(limit, reply) && !reply.isCompletedExceptionally();
        });
    }

    private boolean streamsDespite(Step step, String slow, Duration fsync) {
        List<String> others =
                hosts.supervised().stream().filter(node -> !node.equals(slow)).toList();
        try (Subscriber subscriber = Subscriber.ofAll("a subscriber on a fast disk", hosts, others, false, results)) {
            return requireInARow(
                    step, "a result reaches another node's subscriber without waiting for the slow disk", client -> {
                        CompletableFuture<Result> reply = clients.write(client, 0);
                        return Threads.await(
                                fsync.multipliedBy(2).dividedBy(3),
                                () -> reply.isDone()
                                        && !reply.isCompletedExceptionally()
                                        && subscriber.last() >= reply.join().sequence());
                    });
        }
    }

    private boolean requireInARow(Step step, String promise, Predicate<GroupClient> request) {
        GroupClient client = clients.newClient();
        return require(
                step, promise, () -> IntStream.range(0, REQUESTS_IN_A_ROW).allMatch(unused -> request.test(client)));
    }

    private boolean require(Step step, String promise, BooleanSupplier holds) {
        boolean isKept = Patience.await(BOUND, holds);
        if (!isKept) {
            report.accept(new Violation(Check.CONDITION, "not true that " + promise + ": " + step));
        }
        return isKept;
    }
}
