package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.maelstrom.harness.net.Latency;
import io.dsfm.maelstrom.harness.net.RpcException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The client side of a Maelstrom workload: a seeded operation generator and a client factory.
 *
 * <p>Threading: one thread at a time for {@link #next}, {@link #onInfo}, {@link #finals} and
 * {@link WorkloadClient#prepare}.
 */
public interface Workload {

    /** The functions that must have successful operations for a test to be meaningful. */
    Set<String> functions();

    /** The next operation for a client thread, numbered from 0. */
    Invocation next(int thread);

    /** Called when an operation's outcome is indeterminate. */
    default void onInfo(Invocation operation) {}

    /** The operations that a client thread performs, in order, after all faults were healed. */
    default List<Invocation> finals(int thread) {
        return List.of(next(thread).asFinal());
    }

    /** Whether a final operation must be repeated after returning this result. */
    default boolean mustRepeat(Invocation operation, JsonNode result) {
        return false;
    }

    WorkloadClient client(NodeRpc rpc);

    /**
     * Whether a client stays open after an indeterminate operation, and so may receive late replies. Mirrors which of
     * Maelstrom's clients are {@code Reusable}.
     */
    default boolean hasReusableClients() {
        return false;
    }

    /** Sets up a node before the first operation. */
    default void prepareNode(NodeRpc rpc, List<String> nodes) throws RpcException, InterruptedException {}

    /** The request timeout, as in Maelstrom's clients. */
    default Duration timeout(Latency latency) {
        return Duration.ofSeconds(5);
    }
}
