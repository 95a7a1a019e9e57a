package io.dsfm.ratis.node.calls;

import io.dsfm.ratis.wire.Transport;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;

/** Runs all clients on one borrowed event loop of {@code transport}, so that they pass messages on without a hand-off. */
record OneLoop(Transport transport, EventLoop loop) implements Transport {

    @Override
    public EventLoopGroup eventLoops(int threads, String name) {
        return loop;
    }

    @Override
    public Future<?> giveBack(EventLoopGroup eventLoops, long millis) {
        return loop.newSucceededFuture(null);
    }

    @Override
    public ServerBootstrap listening(EventLoopGroup eventLoops) {
        return transport.listening(eventLoops);
    }

    @Override
    public Bootstrap connecting(EventLoop eventLoop, int timeoutMillis) {
        return transport.connecting(eventLoop, timeoutMillis);
    }

    @Override
    public Bootstrap connecting(EventLoop eventLoop, int timeoutMillis, SocketAddress remote) {
        return transport.connecting(eventLoop, timeoutMillis, remote);
    }

    @Override
    public SocketAddress address(String host, int port) {
        return transport.address(host, port);
    }

    @Override
    public SocketAddress listenAddress(String host, int port) {
        return transport.listenAddress(host, port);
    }

    @Override
    public boolean usesSockets() {
        return transport.usesSockets();
    }
}
