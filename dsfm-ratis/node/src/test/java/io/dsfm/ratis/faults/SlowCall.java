package io.dsfm.ratis.faults;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.SkippedInput;
import io.dsfm.ratis.proto.Status;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The one input of a case that runs into the time limit of a {@link LimitedJournal}. It sets the call's pace on each node,
 * and checks that the group has decided about it once.
 *
 * <p>Threading: any thread.
 */
final class SlowCall {

    /** Three times the 200 ms after which a node first looks at a call. */
    static final Duration LIMIT = Duration.ofMillis(600);
    /** Above the number of any ordinary write. */
    static final long NUMBER = 1_000_000;

    private static final SubmitOptions KEYED = SubmitOptions.DEFAULT.withIdempotencyKey("slow");

    /** What the call does next. */
    enum Step {
        RUN,
        /** Like a call that hangs inside the JDK, it cannot be aborted. */
        RUN_DEAF,
        /** Like a call that runs out of stack or memory. */
        ABORT,
        FINISH;

        static Step finishIf(boolean isDone) {
            return isDone ? FINISH : RUN;
        }
    }

    /**
     * One execution of the call.
     *
     * @param limits how long it has been running, in multiples of {@link #LIMIT}
     */
    record Attempt(String node, boolean isAfterRestart, double limits) {}

    /** Is asked every few milliseconds while the call runs. */
    @FunctionalInterface
    interface Pace {
        Step next(Attempt attempt);
    }

    volatile Pace pace = attempt -> Step.FINISH;

    private final Queue<Result> results = new ConcurrentLinkedQueue<>();

    /** Submits the call, always with the same idempotency key. */
    CompletableFuture<?> submit(GroupClient client) {
        return client.submit(Journal.input(NUMBER), KEYED).thenAccept(results::add);
    }

    /** Returns the first violation, or null. {@code last} is the journal after all writes have ended. */
    @Nullable
    String violation(List<Long> last, List<SkippedInput> skips) {
        Result first = results.element();
        Journal.Reply reply = Journal.Reply.of(first.reply());
        for (Result retry : results) {
            if (retry.sequence() != first.sequence()
                    || !Journal.Reply.of(retry.reply()).equals(reply)) {
                return "a retry of the slow call has another result: first=" + reply + ", retry="
                        + Journal.Reply.of(retry.reply());
            }
        }
        boolean isFailed = reply.place() == Journal.FAILED;
        if (isFailed ? last.contains(NUMBER) : last.indexOf(NUMBER) != reply.place()) {
            return "the journal contradicts the slow call's result: " + reply + ", journal=" + last;
        }
        if (isFailed && skips.stream().noneMatch(skip -> skip.getSequence() == first.sequence())) {
            return "the slow call has failed without a record: sequence=" + first.sequence();
        }
        return null;
    }

    /** Whether the nodes have recorded the same failures, and their instances are trusted and have the same outputs. */
    static boolean isAgreed(List<Status> nodes) {
        record View(Set<SkippedInput> skips, long sequence, long digest) {}
        boolean areTrusted = nodes.stream()
                .map(node -> node.getInstances(0))
                .allMatch(instance -> instance.getState().equals("trusted") && !instance.hasStuck());
        return areTrusted
                && nodes.stream()
                                .map(node -> {
                                    InstanceStatus instance = node.getInstances(0);
                                    Set<SkippedInput> skips = Set.copyOf(node.getSkippedInputsList());
                                    return new View(skips, instance.getSequence(), instance.getDigest());
                                })
                                .distinct()
                                .count()
                        == 1;
    }
}
