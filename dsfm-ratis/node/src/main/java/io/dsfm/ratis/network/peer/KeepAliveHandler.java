package io.dsfm.ratis.network.peer;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;

/**
 * Sends keep-alives while data is arriving, so that the peer does not time out a request that is large or queued behind
 * others on a slow link. A keep-alive is a reply to no request, which every version ignores.
 *
 * <p>Threading: the channel's event loop.
 */
final class KeepAliveHandler extends ChannelInboundHandlerAdapter {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Correlation ids start at 1. */
    private static final long NO_REQUEST = 0;

    private static final byte[] NOTHING = {};

    private long sentNanos = System.nanoTime();

    @Override
    public void channelRead(ChannelHandlerContext context, Object received) {
        long nowNanos = System.nanoTime();
        if (nowNanos - sentNanos >= INTERVAL_NANOS) {
            sentNanos = nowNanos;
            Frame.send(context.channel(), Frame.REPLY, 0, NO_REQUEST, NOTHING);
        }
        context.fireChannelRead(received);
    }
}
