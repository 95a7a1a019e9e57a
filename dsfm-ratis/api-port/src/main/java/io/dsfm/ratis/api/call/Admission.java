package io.dsfm.ratis.api.call;

import io.grpc.Status;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the calls in flight and the memory of their requests, across both protocols and all connections. Nothing
 * waits here: a call that does not fit is refused.
 *
 * <p>A call is <em>light</em> if its connection has far fewer calls in flight than the others. It may exceed the limits a little, so that a
 * bulk caller cannot lock out a small one.
 *
 * <p>Threading: thread-safe.
 */
public final class Admission {

    /** A light connection has at most the average number of calls, divided by this. */
    private static final int LIGHT_DIVISOR = 4;

    /** Light calls may exceed each limit by the limit, divided by this. */
    private static final int EXCESS_DIVISOR = 16;

    private final int callsMax;
    private final long bytesMax;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final Map<Object, Integer> callsByConnection = new ConcurrentHashMap<>();

    public Admission(int callsMax, long bytesMax) {
        this.callsMax = callsMax;
        this.bytesMax = bytesMax;
    }

    /** Admits a call whose headers have arrived. Returns null if too many calls are in flight. */
    public @Nullable Permit tryAdmit() {
        return tryAdmit(this);
    }

    private @Nullable Permit tryAdmit(Object connection) {
        int own = callsByConnection.getOrDefault(connection, 0) + 1;
        boolean isLight = (long) own * LIGHT_DIVISOR * Math.max(1, callsByConnection.size()) <= calls.get();
        long limit = limitOf(callsMax, isLight);
        if (calls.getAndUpdate(n -> n < limit ? n + 1 : n) >= limit) {
            return null;
        }
        callsByConnection.merge(connection, 1, Integer::sum);
        return new Permit(connection, isLight);
    }

    private static long limitOf(long max, boolean isLight) {
        return isLight ? max + max / EXCESS_DIVISOR : max;
    }

    public int calls() {
        return calls.get();
    }

    /** Returns the reserved bytes of all calls in flight. */
    public long bytes() {
        return bytes.get();
    }

    /** Admits a call with a request of this size, or refuses it. Calls on one connection have equal objects. */
    public Permit admit(Object connection, int sizeBytes) throws Refusal {
        Permit permit = tryAdmit(connection);
        if (permit == null) {
            throw new Refusal(
                    Status.Code.RESOURCE_EXHAUSTED,
                    "too many calls in flight on this node, retry with backoff: api.max-calls=" + callsMax);
        }
        try {
            permit.reserve(sizeBytes);
        } catch (Refusal e) {
            permit.close();
            throw e;
        }
        return permit;
    }

    /** One call's share of the budget. Thread-safe. */
    public final class Permit implements AutoCloseable {

        private final Object connection;
        private final boolean isLight;
        private long reservedBytes;
        private boolean closed;

        private Permit(Object connection, boolean isLight) {
            this.connection = connection;
            this.isLight = isLight;
        }

        public boolean isLight() {
            return isLight;
        }

        /** Reserves memory for more of the request. Returns false if the budget is used up or the permit is closed. */
        public synchronized boolean tryReserve(int sizeBytes) {
            long limit = limitOf(bytesMax, isLight);
            if (closed || bytes.getAndUpdate(n -> n + sizeBytes <= limit ? n + sizeBytes : n) + sizeBytes > limit) {
                return false;
            }
            reservedBytes += sizeBytes;
            return true;
        }

        /** Like {@link #tryReserve}, but refuses the call. */
        public synchronized void reserve(int sizeBytes) throws Refusal {
            if (reservedBytes + sizeBytes > bytesMax) {
                throw Refusal.tooLarge("request too large: at least " + (reservedBytes + sizeBytes)
                        + " bytes, accepted: up to api.max-bytes=" + bytesMax);
            }
            if (!tryReserve(sizeBytes)) {
                throw new Refusal(
                        Status.Code.RESOURCE_EXHAUSTED,
                        "the requests in flight on this node use too much memory, retry with backoff: limitBytes="
                                + bytesMax);
            }
        }

        /** Returns the call and its memory to the budget. Idempotent. */
        @Override
        public synchronized void close() {
            if (!closed) {
                closed = true;
                bytes.addAndGet(-reservedBytes);
                calls.decrementAndGet();
                callsByConnection.computeIfPresent(connection, (key, count) -> count == 1 ? null : count - 1);
            }
        }
    }
}
