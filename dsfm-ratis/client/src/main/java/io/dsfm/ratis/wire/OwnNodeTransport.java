package io.dsfm.ratis.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;

/**
 * The transport of a client inside a node. It reaches that node without a socket, and leaves everything else
 * to another transport. Internal: it may change in any version.
 *
 * <p>Threading: thread-safe.
 *
 * @param own the node's client address, as an address of {@code others}
 * @param pipes creates the channels that lead to the node
 */
public record OwnNodeTransport(Transport others, SocketAddress own, ChannelFactory<Channel> pipes)
        implements Transport {

    @Override
    public Bootstrap connecting(EventLoop eventLoop, int timeoutMillis, SocketAddress remote) {
        if (!remote.equals(own)) {
            return others.connecting(eventLoop, timeoutMillis, remote);
        }
        return new Bootstrap().group(eventLoop).channelFactory(pipes).disableResolver();
    }

    @Override
    public Bootstrap connecting(EventLoop eventLoop, int timeoutMillis) {
        return others.connecting(eventLoop, timeoutMillis);
    }

    @Override
    public EventLoopGroup eventLoops(int threads, String name) {
        return others.eventLoops(threads, name);
    }

    @Override
    public Future<?> giveBack(EventLoopGroup eventLoops, long millis) {
        return others.giveBack(eventLoops, millis);
    }

    @Override
    public ServerBootstrap listening(EventLoopGroup eventLoops) {
        return others.listening(eventLoops);
    }

    @Override
    public SocketAddress address(String host, int port) {
        return others.address(host, port);
    }

    @Override
    public SocketAddress listenAddress(String host, int port) {
        return others.listenAddress(host, port);
    }

    @Override
    public boolean usesSockets() {
        return others.usesSockets();
    }
}
