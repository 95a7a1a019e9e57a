package io.dsfm.ratis.api.transport;

import io.dsfm.ratis.api.http.RequestSize;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.NodeConfig;
import java.time.Duration;

/**
 * The limits that the listener enforces.
 *
 * @param connections the maximum connections that may make calls
 * @param message the limit of a Protobuf message; the call checks the exact limit of its input
 * @param json the limit of a JSON body
 * @param incomingBytes the memory of all requests that are still arriving
 * @param unsentBytes the memory of all responses that clients have not read yet
 * @param request the time in which a request must arrive, from its first byte or from connecting
 * @param idle the time after which a connection without calls, or whose client does not read, is closed
 */
public record Limits(
        int connections,
        RequestSize message,
        RequestSize json,
        long incomingBytes,
        long unsentBytes,
        Duration request,
        Duration idle) {

    static final int HEADER_BYTES = 16 << 10;

    /** Room for the message that wraps an input of the generic service. */
    private static final int WRAPPER_BYTES = 1 << 10;

    private static final int JSON_BYTES_MIN = 1 << 20;
    private static final int JSON_BYTES_PER_INPUT_BYTE = 4;
    /** Four of the largest outputs that any group allows. */
    private static final long UNSENT_BYTES = 64 << 20;

    private static final Duration REQUEST = Duration.ofSeconds(20);
    private static final int GRACES_PER_REQUEST = 80;

    /** Longer than most load balancers keep an idle connection, so that they close it first. */
    private static final Duration IDLE = Duration.ofMinutes(5);

    public static Limits of(Api api, NodeConfig.Limits node) {
        return new Limits(
                api.maxConnections(),
                new RequestSize(node.inputBytes() + WRAPPER_BYTES),
                new RequestSize(Math.min(
                        api.maxBytes(), Math.max(JSON_BYTES_MIN, JSON_BYTES_PER_INPUT_BYTE * node.inputBytes()))),
                api.maxBytes(),
                UNSENT_BYTES,
                REQUEST,
                IDLE);
    }

    /** Returns how long a stopping port waits for the next request on an HTTP/1.1 connection: 250 ms by default. */
    Duration shutdownGrace() {
        return request.dividedBy(GRACES_PER_REQUEST);
    }
}
