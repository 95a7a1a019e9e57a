package io.dsfm.ratis.gateway;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Tracks open connections and enforces the connection limit.
 *
 * <p>Threading: any.
 */
final class Connections {

    /** This many connections over the limit get an error message. Any more are closed silently. */
    private static final int REJECTED_MAX = 256;

    private final int limit;
    private final AtomicInteger count = new AtomicInteger();
    private final Set<ConnectionAdapter> open = ConcurrentHashMap.newKeySet();

    enum Admission {
        /** Serve it. */
        ACCEPTED,
        /** Send an error, then close it. */
        FULL,
        /** Close it immediately. */
        OVERRUN
    }

    Connections(int limit) {
        this.limit = limit;
    }

    Admission add(ConnectionAdapter connection) {
        int after = count.incrementAndGet();
        open.add(connection);
        if (after <= limit) {
            return Admission.ACCEPTED;
        }
        return after <= limit + REJECTED_MAX ? Admission.FULL : Admission.OVERRUN;
    }

    void remove(ConnectionAdapter connection) {
        if (open.remove(connection)) {
            count.decrementAndGet();
        }
    }

    AtomicInteger count() {
        return count;
    }

    void forEach(Consumer<ConnectionAdapter> action) {
        open.forEach(action);
    }
}
