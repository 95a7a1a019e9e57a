package io.dsfm.ratis.peers;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps one node's execution behind the others'. The client marks requests, and that node's service executes each only some time
 * after it was sent. All processes share a machine, and so the clock.
 */
public final class Lag {

    static final Duration BEHIND = Duration.ofSeconds(5);

    /** The system property with a server's node index. */
    static final String NODE_PROPERTY = "bench.node";

    static final int NO_NODE = -1;

    private static final int NODE = Integer.getInteger(NODE_PROPERTY, NO_NODE);
    private static final long MARK = 0x4C41_4700_0000_0000L;
    private static final int MARK_OFFSET = Long.BYTES;
    private static final int DUE_OFFSET = 2 * Long.BYTES;

    private Lag() {}

    /** Whether the failover setups must run the {@link CountingStateMachine}, which alone obeys the marks. */
    public static boolean isSelected() {
        return Outage.selected().contains(Outage.LAG);
    }

    static void mark(ByteBuffer request, int node) {
        request.putLong(MARK_OFFSET, MARK + node);
        request.putLong(DUE_OFFSET, System.nanoTime() + BEHIND.toNanos());
    }

    /** Waits if the request is marked for this server. */
    static void await(ByteBuffer request) {
        if (request.getLong(request.position() + MARK_OFFSET) != MARK + NODE) {
            return;
        }
        long dueNanos = request.getLong(request.position() + DUE_OFFSET);
        for (long left = dueNanos - System.nanoTime(); left > 0; left = dueNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
