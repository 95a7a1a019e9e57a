package io.dsfm.ratis.client;

import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.wire.FrameEncoder;
import io.dsfm.ratis.wire.Transport;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** A {@link NodeLink} without a socket or a thread. The test plays the node. */
final class EmbeddedLink implements AutoCloseable {

    /** A plain embedded channel would be active before the link's constructor has returned. */
    final EmbeddedChannel channel = new EmbeddedChannel(false, false) {
        @Override
        public boolean isActive() {
            return isConnected && super.isActive();
        }
    };

    final NodeLink link;
    private boolean isConnected;

    EmbeddedLink(Route route, Routes routes, NodeLink.Listener listener) {
        EventLoop loop = new EmbeddedChannel().eventLoop();
        link = new NodeLink(new OneChannel(() -> channel), loop, route, routes, "g", null, null, listener, 1);
        channel.runPendingTasks();
        isConnected = true;
        channel.pipeline().fireChannelActive();
    }

    void receive(Welcome.Builder welcome) {
        NodeFrame frame = NodeFrame.newBuilder().setWelcome(welcome).build();
        channel.writeInbound(FrameEncoder.frame(channel.alloc(), frame));
    }

    @Override
    public void close() {
        channel.finishAndReleaseAll();
    }

    private record OneChannel(ChannelFactory<EmbeddedChannel> factory) implements Transport {

        @Override
        public Bootstrap connecting(EventLoop eventLoop, int timeoutMillis) {
            return new Bootstrap().group(eventLoop).channelFactory(factory).disableResolver();
        }

        @Override
        public SocketAddress address(String host, int port) {
            return InetSocketAddress.createUnresolved(host, port);
        }

        @Override
        public boolean usesSockets() {
            return false;
        }

        @Override
        public EventLoopGroup eventLoops(int threads, String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ServerBootstrap listening(EventLoopGroup eventLoops) {
            throw new UnsupportedOperationException();
        }

        @Override
        public SocketAddress listenAddress(String host, int port) {
            throw new UnsupportedOperationException();
        }
    }
}
