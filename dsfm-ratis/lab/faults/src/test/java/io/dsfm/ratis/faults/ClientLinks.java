package io.dsfm.ratis.faults;

import io.dsfm.ratis.peer.MemoryLinks;
import io.dsfm.ratis.peer.MemoryLinks.Connection;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.MemoryLinks.Part;
import io.dsfm.ratis.wire.LocalTransport;
import io.dsfm.ratis.wire.Transport;
import io.dsfm.ratis.wire.WireProtocol;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The transport of a client, or of a node that calls other groups. Every frame of the connections that it opens passes through
 * {@link MemoryLinks}. A host's name is its node's id.
 */
record ClientLinks(String client, LocalTransport nodes, MemoryLinks links) implements Transport {

    ClientLinks {
        links.plugIn(client);
    }

    @Override
    public Bootstrap connecting(EventLoop eventLoop, int timeoutMillis) {
        ChannelFactory<Channel> channels = () -> {
            Channel channel = new LocalChannel();
            channel.pipeline().addFirst(new Tap());
            return channel;
        };
        return new Bootstrap().group(eventLoop).channelFactory(channels);
    }

    @Override
    public EventLoopGroup eventLoops(int threads, String name) {
        return nodes.eventLoops(threads, name);
    }

    @Override
    public ServerBootstrap listening(EventLoopGroup eventLoops) {
        return nodes.listening(eventLoops);
    }

    @Override
    public SocketAddress address(String host, int port) {
        return nodes.address(host, port);
    }

    @Override
    public SocketAddress listenAddress(String host, int port) {
        return nodes.listenAddress(host, port);
    }

    @Override
    public boolean usesSockets() {
        return false;
    }

    /** Splits both directions of one connection into frames. */
    private final class Tap extends ChannelDuplexHandler {
        private final ByteBuf written = Unpooled.buffer();
        private final ByteBuf read = Unpooled.buffer();
        private String node = "";
        private @Nullable Connection connection;

        @Override
        public void connect(ChannelHandlerContext context, SocketAddress to, SocketAddress from, ChannelPromise done) {
            String address = ((LocalAddress) to).id();
            node = address.substring(address.indexOf('/') + 1, address.indexOf(':'));
            connection = links.connect(client, node, () -> later(context, context::close));
            if (connection == null) {
                done.setFailure(new ConnectException("cannot reach " + node));
                context.close();
            } else {
                context.connect(to, from, done);
            }
        }

        @Override
        public void write(ChannelHandlerContext context, Object bytes, ChannelPromise done) {
            done.trySuccess();
            forward(context, written, (ByteBuf) bytes, client, Part.REQUEST, context::writeAndFlush);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            forward(
                    context,
                    read,
                    (ByteBuf) bytes,
                    node,
                    Part.REPLY,
                    frame -> context.fireChannelRead(frame).fireChannelReadComplete());
        }

        private void forward(
                ChannelHandlerContext context,
                ByteBuf pending,
                ByteBuf bytes,
                String from,
                Part part,
                Consumer<ByteBuf> next) {
            pending.writeBytes(bytes);
            bytes.release();
            while (pending.isReadable(WireProtocol.LENGTH_BYTES)
                    && pending.isReadable(WireProtocol.LENGTH_BYTES + pending.getInt(pending.readerIndex()))) {
                byte[] body = new byte[pending.readInt()];
                pending.readBytes(body).discardReadBytes();
                ByteBuf frame = Unpooled.buffer().writeInt(body.length).writeBytes(body);
                links.send(new Message(
                        connection, from, part, null, body, null, () -> later(context, () -> next.accept(frame))));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            links.reset(connection);
            later(context, context::fireChannelInactive); // after the frames that have been delivered
        }

        private static void later(ChannelHandlerContext context, Runnable task) {
            try {
                context.executor().execute(task);
            } catch (RejectedExecutionException e) {
                // the client is closed
            }
        }
    }
}
