package io.dsfm.ratis.api.call;

import io.grpc.Status;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the calls in flight and the memory of their requests, across both protocols and all connections. Nothing
 * waits here: a call that does not fit is refused.
 *
 * <p>Threading: thread-safe.
 */
public final class Admission {

    private final int callsMax;
    private final long bytesMax;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    public Admission(int callsMax, long bytesMax) {
        this.callsMax = callsMax;
        this.bytesMax = bytesMax;
    }

    /** Admits a call whose headers have arrived. Returns null if too many calls are in flight. */
    public @Nullable Permit tryAdmit() {
        return calls.getAndUpdate(n -> n < callsMax ? n + 1 : n) < callsMax ? new Permit() : null;
    }

    public int calls() {
        return calls.get();
    }

    /** Returns the reserved bytes of all calls in flight. */
    public long bytes() {
        return bytes.get();
    }

    /** Admits a call with a request of this size, or refuses it. */
    public Permit admit(int sizeBytes) throws Refusal {
        Permit permit = tryAdmit();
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

        private long reservedBytes;
        private boolean closed;

        private Permit() {}

        /** Reserves memory for more of the request. Returns false if the budget is used up or the permit is closed. */
        public synchronized boolean tryReserve(int sizeBytes) {
            if (closed
                    || bytes.getAndUpdate(n -> n + sizeBytes <= bytesMax ? n + sizeBytes : n) + sizeBytes > bytesMax) {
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
            }
        }
    }
}
