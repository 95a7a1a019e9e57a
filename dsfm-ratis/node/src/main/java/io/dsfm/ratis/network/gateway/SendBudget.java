package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.support.memory.HeapShare;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * Limits the total bytes buffered for all clients of a gateway.
 *
 * <p>Threading: any.
 *
 * <p>Invariants: below the limit, only the per-connection limit applies. Above it, each connection gets at most an
 * equal share of the limit. The total therefore stays below twice the limit, for any number of clients.
 */
final class SendBudget {

    /**
     * The limit is the maximum heap divided by this. The buffers are direct memory, which by default has the same
     * maximum as the heap.
     */
    private static final int MEMORY_DIVISOR = 4;

    private final long limitBytes;
    private final IntSupplier connections;
    private final AtomicLong waitingBytes = new AtomicLong();

    /**
     * Creates a budget.
     *
     * @param limitBytes the total above which the slowest clients are disconnected
     * @param connections the current number of connections
     */
    SendBudget(long limitBytes, IntSupplier connections) {
        this.limitBytes = limitBytes;
        this.connections = connections;
    }

    static SendBudget ofMemory(IntSupplier connections) {
        return new SendBudget(HeapShare.bytes() / MEMORY_DIVISOR, connections);
    }

    void add(long bytes) {
        waitingBytes.addAndGet(bytes);
    }

    /** Releases bytes that were sent or dropped. */
    void subtract(long bytes) {
        waitingBytes.addAndGet(-bytes);
    }

    /** Whether one connection may have this many bytes buffered. */
    boolean allows(long bytes) {
        return waitingBytes.get() <= limitBytes || bytes <= shareBytes();
    }

    long shareBytes() {
        return limitBytes / Math.max(1, connections.getAsInt());
    }

    long waitingBytes() {
        return waitingBytes.get();
    }

    long limitBytes() {
        return limitBytes;
    }
}
