package io.dsfm.statemachine.internal;

import java.util.List;

/**
 * Supplies the calls of {@code dsfm check}, without end. Several calls are in flight at a time, so replies arrive late and
 * out of order, and some never do.
 *
 * <p>Threading: one thread.
 */
public interface CallSource {

    /**
     * An input or a query.
     *
     * @param clientId positive; inputs with equal ids come from the same client, unless that one is cut off
     * @param caller empty for an anonymous call
     */
    record Call(byte[] bytes, boolean isQuery, long clientId, String caller) {}

    /** Returns the next call. Times in it should be near {@code nowNanos}, which counts from the Unix epoch. */
    Call next(long nowNanos);

    /** Receives the reply or answer to a call, and the payloads of its events. */
    default void onReply(Call call, byte[] reply, List<byte[]> events) {}

    /** How many calls at the start build on each other, so that each must wait for the reply to the one before. */
    default int orderedCalls() {
        return 0;
    }
}
