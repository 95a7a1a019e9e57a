package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.proto.InputTiming;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one connection that wait for an {@link InputTiming}.
 *
 * <p>Threading: the connection's event loop adds, and the release thread takes.
 */
final class TimedRequests {

    /** Requests that are refused and never resent stay behind. At this size, all are forgotten and get no timing. */
    private static final int SIZE_MAX = 8_192;

    private final EntryTimer timer;
    private final Map<Id, Long> receivedNanos = new ConcurrentHashMap<>();

    private record Id(long clientId, long number) {}

    TimedRequests(EntryTimer timer) {
        this.timer = timer;
    }

    /** A resent request keeps the time of its first copy. */
    void add(long clientId, long number, long nowNanos) {
        if (receivedNanos.size() >= SIZE_MAX) {
            receivedNanos.clear();
        }
        receivedNanos.putIfAbsent(new Id(clientId, number), nowNanos);
    }

    void forget(long clientId, long number) {
        receivedNanos.remove(new Id(clientId, number));
    }

    /** Returns the timing of a request whose result is final, or null if it did not ask for one. */
    @Nullable
    InputTiming take(long clientId, long number, long index) {
        Long received = receivedNanos.isEmpty() ? null : receivedNanos.remove(new Id(clientId, number));
        return received == null
                ? null
                : timer.timing(index, received)
                        .setClientId(clientId)
                        .setRequestNumber(number)
                        .build();
    }
}
