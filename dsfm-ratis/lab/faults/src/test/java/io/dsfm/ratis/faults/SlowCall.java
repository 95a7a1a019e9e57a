package io.dsfm.ratis.faults;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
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
 * The one input of a case that a {@link LimitedJournal} may be unable to finish. It sets the call's pace on each node,
 * and checks that the group has decided about it once.
 *
 * <p>Threading: any thread.
 */
final class SlowCall {

    /** Three times the 200 ms after which a node first looks at a call. */
    static final Duration LIMIT = Duration.ofMillis(600);
    /** After this time, a node reports a call without a limit as stuck. */
    static final Duration STALL = Duration.ofSeconds(2);
    /** Above the number of any ordinary write. */
    static final long NUMBER = 1_000_000;

    private static final SubmitOptions KEYED = SubmitOptions.DEFAULT.withIdempotencyKey("slow");

    /** What the call does next. */
    enum Step {
        RUN,
        /** Like a call that hangs inside the JDK, it cannot be aborted. */
        RUN_DEAF,
        /** Like a call that runs out of stack or memory. Without a limit, it throws. */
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

    /** Whether the state machine has a time limit, as a service has. Otherwise an operator must skip the call. */
    final boolean hasLimit;

    volatile Pace pace = attempt -> Step.FINISH;
    /** The voters that can never finish the call, although others can. */
    volatile List<String> unable = List.of();
    /** The sequence of the latest attempt. */
    volatile long sequence = Long.MAX_VALUE;

    private final Queue<Result> results = new ConcurrentLinkedQueue<>();

    SlowCall(boolean hasLimit) {
        this.hasLimit = hasLimit;
    }

    /** Submits the call, always with the same idempotency key. */
    CompletableFuture<?> submit(GroupClient client) {
        CompletableFuture<Void> done =
                client.submit(Journal.input(NUMBER), KEYED).thenAccept(results::add);
        return hasLimit ? done : done.exceptionally(SlowCall::requireSkipped);
    }

    private static Void requireSkipped(Throwable failure) {
        if (failure.getCause() instanceof RefusedException refused
                && refused.getMessage().contains("skipped")) {
            return null;
        }
        throw new AssertionError("the caller is not told of the skip: " + failure, failure);
    }

    /** Returns the first violation, or null. {@code last} is the journal after all writes have ended. */
    @Nullable
    String violation(List<Long> last, List<SkippedInput> skips) {
        if (!hasLimit) {
            boolean isSkipped = results.isEmpty() && !last.contains(NUMBER) && skips.size() == 1;
            return isSkipped ? null : "the input was not skipped once: skips=" + skips.size() + ", journal=" + last;
        }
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
        if (isFailed != skips.stream().anyMatch(skip -> skip.getSequence() == first.sequence())) {
            return "the decisions contradict the slow call's result: sequence=" + first.sequence() + ", " + reply;
        }
        return null;
    }

    /** Whether the nodes have recorded the same failures, and their instances are trusted and have the same outputs. */
    static boolean isAgreed(List<Status> nodes) {
        record View(Set<SkippedInput> skips, long sequence, long digest) {}
        boolean areTrusted = nodes.stream()
                .flatMap(node -> node.getInstancesList().stream())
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
