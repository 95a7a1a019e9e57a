package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.client.FailureCode;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.RefusedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for a group's response, and distinguishes an unreachable group from a refusal. */
public final class GroupAnswers {

    /** How long after its deadline a request may take to fail. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final String LEADERLESS =
            "; electing a leader needs a majority of the nodes, and a new node takes a few seconds to start;"
                    + " 'dsfm status' shows which nodes are running";

    private GroupAnswers() {}

    /** {@code unanswered} is the message on timeout. */
    public static <T> T await(CompletableFuture<T> answer, GroupOptions group, String unanswered) throws Exception {
        long startNanos = System.nanoTime();
        long deadlineNanos = group.left().toNanos();
        try {
            return answer.get(deadlineNanos + GRACE_NANOS, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw unreachable(group, unanswered, e);
        } catch (ExecutionException e) {
            // A node that rejects a request does so immediately, so a refusal at the deadline means that no leader was
            // reachable. The threshold is half the deadline, because the client's timer started slightly before this
            // method's.
            boolean late = System.nanoTime() - startNanos >= deadlineNanos / 2;
            if (e.getCause() instanceof RefusedException refused && meansUnreachable(refused.reason(), late)) {
                throw unreachable(group, unanswered + ": " + refused.getMessage(), refused);
            }
            if (e.getCause() instanceof GroupClientException failed) {
                throw failed;
            }
            throw e;
        }
    }

    private static boolean meansUnreachable(RefusedException.Reason reason, boolean isLate) {
        return switch (reason) {
            case NOT_PERMITTED, HEAP_FULL -> false;
            case DEADLINE -> true;
            default -> isLate;
        };
    }

    private static CommandException unreachable(GroupOptions group, String message, Throwable cause) throws Exception {
        boolean isExplained = FailureCode.of(cause) == FailureCode.NOT_SERVED
                || FailureCode.refusalOf(cause).hasLeader();
        return new CommandException(
                ExitCode.UNREACHABLE,
                message + ": waited=" + group.deadline().toMillis() + "ms, nodes=" + group.addresses()
                        + (isExplained ? "" : LEADERLESS),
                cause);
    }
}
