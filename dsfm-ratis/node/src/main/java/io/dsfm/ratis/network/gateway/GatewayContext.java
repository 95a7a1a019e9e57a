package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.access.ReadLog;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.dsfm.ratis.wire.Transport;
import io.netty.channel.Channel;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * The state shared by all connections of a gateway.
 *
 * @param transport connects to other members, for tunnels
 * @param callers identifies the client of a connection after its handshake
 * @param connectionCount the size of {@code connections}, which is exact even while several are being added
 * @param owners each client's most recent connection, which receives its results
 * @param budget the send buffer limit across connections
 * @param warning rate-limits the log messages about disconnected clients
 */
record GatewayContext(
        NodeService node,
        Transport transport,
        Function<Channel, Caller> callers,
        NodeConfig.Limits limits,
        NodeConfig.Timeouts timeouts,
        Set<ConnectionAdapter> connections,
        AtomicInteger connectionCount,
        ConcurrentMap<ClientKey, Connection> owners,
        SendBudget budget,
        GatewayMetrics metrics,
        Denials denials,
        ReadLog reads,
        RateLimitedWarning warning) {

    /** Returns the limit of one connection's send buffer. */
    int connectionBytes() {
        return Math.max(limits.connectionBytes(), node.bufferBytesMin(limits.outputBytes()));
    }
}
