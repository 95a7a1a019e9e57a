package io.dsfm.ratis.api.transport;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of the responses that clients have not read. A response cannot be refused, so when the total is too
 * high, the connection that is furthest behind must close, whichever one is being written to.
 *
 * <p>Threading: not thread-safe.
 */
final class UnsentBytes<C> {

    private final long bytesMax;
    private final Map<C, Long> byConnection = new HashMap<>();
    private long totalBytes;

    UnsentBytes(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void open(C connection) {
        byConnection.put(connection, 0L);
    }

    /**
     * Counts bytes that were queued or, if negative, sent. Returns the connection to close, if any; it no longer counts.
     */
    @Nullable
    C add(C connection, long bytes) {
        if (byConnection.computeIfPresent(connection, (key, unsent) -> unsent + bytes) == null) {
            return null;
        }
        totalBytes += bytes;
        if (totalBytes <= bytesMax) {
            return null;
        }
        C slowest = Collections.max(byConnection.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        close(slowest);
        return slowest;
    }

    void close(C connection) {
        Long unsent = byConnection.remove(connection);
        totalBytes -= unsent == null ? 0 : unsent;
    }
}
