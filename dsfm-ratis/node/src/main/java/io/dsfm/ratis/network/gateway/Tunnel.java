package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.wire.FrameDecoder;
import io.dsfm.ratis.wire.Transport;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;

/**
 * Copies bytes between a client and another member's client port. The bytes are opaque: with TLS, that member
 * authenticates the client itself, so this node lends it none of its own rights.
 *
 * <p>Threading: the client connection's event loop, which also serves the connection to the member.
 *
 * <p>Invariants: one side is read only while the other is writable, so a slow reader slows the writer down instead of
 * filling this node's memory.
 */
final class Tunnel extends ChannelInboundHandlerAdapter {

    /** Below a client's response timeout, so that the client learns the reason. */
    private static final int CONNECT_MILLIS = 600;
    /** How long the last bytes from a closed side may take to reach the other. */
    private static final long LINGER_MILLIS = 5_000;

    private final Channel other;

    private Tunnel(Channel other) {
        this.other = other;
    }

    /** Connects to a member. The connection closes with the client's. */
    static ChannelFuture connect(Transport transport, Channel client, HostPort member) {
        ChannelFuture connecting = transport
                .connecting(client.eventLoop(), CONNECT_MILLIS)
                .handler(new Tunnel(client))
                .connect(transport.address(member.host(), member.port()));
        client.closeFuture().addListener(closed -> closeAfterFlush(connecting.channel()));
        return connecting;
    }

    /** Starts copying, bypassing the client connection's decoder. */
    static void open(Channel client, FrameDecoder decoder, Channel member) {
        client.pipeline().addBefore(client.pipeline().context(decoder).name(), null, new Tunnel(member));
        member.closeFuture().addListener(closed -> closeAfterFlush(client));
    }

    private static void closeAfterFlush(Channel channel) {
        if (channel.isActive()) {
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            channel.eventLoop().schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            channel.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        other.write(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        if (!other.isWritable()) {
            context.channel().config().setAutoRead(false);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        other.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            other.config().setAutoRead(true);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
