package io.dsfm.check.run;

import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.ratis.wire.Transport;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Objects;

/**
 * Sends a client to the relay of whichever node it wants to call.
 *
 * @param relayPorts by the node's client port
 */
record RelayTransport(Map<Integer, Integer> relayPorts) implements Transport {

    private static final Transport SOCKETS = SocketTransport.INSTANCE;

    @Override
    public SocketAddress address(String host, int port) {
        return SOCKETS.address(host, Objects.requireNonNull(relayPorts.get(port), "not the client port of a node"));
    }

    @Override
    public EventLoopGroup eventLoops(int threads, String name) {
        return SOCKETS.eventLoops(threads, name);
    }

    @Override
    public ServerBootstrap listening(EventLoopGroup eventLoops) {
        return SOCKETS.listening(eventLoops);
    }

    @Override
    public Bootstrap connecting(EventLoop eventLoop, int timeoutMillis) {
        return SOCKETS.connecting(eventLoop, timeoutMillis);
    }

    @Override
    public SocketAddress listenAddress(String host, int port) {
        return SOCKETS.listenAddress(host, port);
    }

    @Override
    public boolean usesSockets() {
        return true;
    }
}
