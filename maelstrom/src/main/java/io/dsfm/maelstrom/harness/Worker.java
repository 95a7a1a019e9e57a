package io.dsfm.maelstrom.harness;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.maelstrom.harness.net.Network;
import io.dsfm.maelstrom.harness.net.RpcClient;
import io.dsfm.maelstrom.harness.net.RpcException;
import io.dsfm.maelstrom.harness.operation.Invocation;
import io.dsfm.maelstrom.harness.operation.NodeRpc;
import io.dsfm.maelstrom.harness.operation.Workload;
import io.dsfm.maelstrom.harness.operation.WorkloadClient;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.ratis.harness.fault.WriteGate;
import io.dsfm.ratis.harness.load.Pace;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client thread, which performs one operation at a time. As in Jepsen, an operation with an unknown outcome retires
 * the logical process, and the thread continues under a new process number. Unless the workload's clients are reusable,
 * the thread also replaces its client after such an operation, and after a read times out.
 *
 * <p>Threading: one thread.
 */
final class Worker {

    /** The marker by which checkers recognize operations performed after all faults were healed. */
    static final String FINAL = "final";

    private static final long RETRY_MILLIS = 100;

    private final int thread;
    private final int concurrency;
    private final String node;
    private final Duration timeout;
    private final Workload workload;
    private final Network network;
    private final HistoryRecorder history;
    private final WriteGate writes;

    private int process;
    private @Nullable RpcClient rpc;
    private @Nullable WorkloadClient client;

    Worker(
            int thread,
            int concurrency,
            String node,
            Duration timeout,
            Workload workload,
            Network network,
            HistoryRecorder history,
            WriteGate writes) {
        this.thread = thread;
        this.concurrency = concurrency;
        this.node = node;
        this.timeout = timeout;
        this.workload = workload;
        this.network = network;
        this.history = history;
        this.writes = writes;
        this.process = thread;
    }

    /** Performs operations at the given pace until the latch is released. */
    void work(Pace pace, CountDownLatch end) throws InterruptedException {
        while (true) {
            long now = System.nanoTime();
            if (end.await(Math.max(0, pace.next(now) - now), TimeUnit.NANOSECONDS)) {
                return;
            }
            perform(null);
        }
    }

    /**
     * Performs the final operations, retrying each until it succeeds.
     *
     * @return null on success, or a description of the operation that missed the deadline
     */
    @Nullable
    String finish(long deadlineNanos) throws InterruptedException {
        List<Invocation> finals;
        synchronized (workload) {
            finals = workload.finals(thread);
        }
        int done = 0;
        while (done < finals.size()) {
            Invocation operation = finals.get(done);
            JsonNode result = perform(operation);
            boolean isDone = result != null && !workload.mustRepeat(operation, result);
            if (isDone) {
                done++;
            } else if (client == null) {
                done = 0; // the replacement client has no state, so it starts over
            }
            if (result == null) {
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
            if (network.error() != null) {
                return null; // the run has already failed with that error
            }
            if (!isDone && System.nanoTime() - deadlineNanos > 0) {
                return node + " does not serve requests after the faults were healed: operation="
                        + operation.function();
            }
        }
        return null;
    }

    /**
     * Performs the given operation, or the workload's next one if null. Returns the result, or null if the operation failed or
     * was skipped in a phase with only reads.
     */
    private @Nullable JsonNode perform(@Nullable Invocation given) throws InterruptedException {
        if (client == null) {
            rpc = new RpcClient(network);
            client = workload.client(new NodeRpc(rpc, node, timeout));
        }
        Invocation operation;
        synchronized (workload) {
            operation = client.prepare(given == null ? workload.next(thread) : given);
        }
        if (operation.hasEffect() && !writes.isOpen(node)) {
            return null;
        }
        history.add(HistoryEvent.Type.INVOKE, process, operation.function(), operation.value(), null);
        try {
            JsonNode result = client.invoke(operation);
            history.add(
                    HistoryEvent.Type.OK, process, operation.function(), result, operation.isFinal() ? FINAL : null);
            return result;
        } catch (RpcException e) {
            boolean isUnknown = !e.isDefinite() && operation.hasEffect();
            HistoryEvent.Type type = isUnknown ? HistoryEvent.Type.INFO : HistoryEvent.Type.FAIL;
            history.add(type, process, operation.function(), operation.value(), e.getMessage());
            if (isUnknown) {
                synchronized (workload) {
                    workload.onInfo(operation);
                }
            }
            if ((isUnknown || e.code() == ErrorCode.TIMEOUT.code()) && !workload.hasReusableClients()) {
                rpc.close();
                client = null;
            }
            if (isUnknown || client == null) { // a replacement client has lost its read positions
                process += concurrency;
            }
            return null;
        }
    }
}
