package io.dsfm.ratis.client;

import java.util.concurrent.TimeUnit;

/**
 * The response timeout of one node. The timeout for the welcome doubles after each miss. Otherwise a node that is
 * flooded with connections would never finish any handshake, because every client would time out and reconnect.
 *
 * <p>Threading: the client's event loop.
 */
final class ResponseTimeout {

    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(24);

    private long welcomeNanos = NodeLink.RESPONSE_NANOS;

    /** When the link's outstanding request times out; {@link ClientClock#NEVER} if there is none. */
    long endNanos(NodeLink link) {
        return link.askedNanos() == NodeLink.NOT_ASKED ? ClientClock.NEVER : link.askedNanos() + nanos(link);
    }

    /** Closes the link if its outstanding request has timed out. */
    void check(NodeLink link, long nowNanos) {
        if (nowNanos >= endNanos(link)) {
            long waitedNanos = nanos(link);
            if (!link.isOpen()) {
                welcomeNanos = Math.min(2 * welcomeNanos, LONGEST_NANOS);
            }
            link.close("no answer: afterMillis=" + TimeUnit.NANOSECONDS.toMillis(waitedNanos));
        }
    }

    void onWelcome() {
        welcomeNanos = NodeLink.RESPONSE_NANOS;
    }

    private long nanos(NodeLink link) {
        return link.isOpen() ? NodeLink.RESPONSE_NANOS : welcomeNanos;
    }
}
