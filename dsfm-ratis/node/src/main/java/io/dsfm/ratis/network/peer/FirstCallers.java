package io.dsfm.ratis.network.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Sits on the listening channel, and tells when the nodes that were already calling this address have been heard: the
 * port has been open for their reconnect interval, and each connection accepted meanwhile has finished its handshake or
 * closed. Time counts only while the accepting thread runs, so a slow or paused process waits longer.
 *
 * <p>Threading: the listening channel's event loop; {@link #onWelcome} and {@link #areHeard} on any thread.
 */
final class FirstCallers extends ChannelInboundHandlerAdapter {

    static final long STEP_MILLIS = 50;

    private final Set<Channel> handshaking = ConcurrentHashMap.newKeySet();
    private volatile long stepsLeft;

    FirstCallers(long listenMillis) {
        stepsLeft = listenMillis / STEP_MILLIS;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        awaitStep(context);
        context.fireChannelActive();
    }

    private void awaitStep(ChannelHandlerContext context) {
        context.executor().schedule(() -> onStep(context), STEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void onStep(ChannelHandlerContext context) {
        long left = stepsLeft - 1;
        stepsLeft = left;
        if (left > 0) {
            awaitStep(context);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        if (stepsLeft > 0 && accepted instanceof Channel channel) {
            handshaking.add(channel);
        }
        context.fireChannelRead(accepted);
    }

    void onWelcome(Channel channel) {
        handshaking.remove(channel);
    }

    boolean areHeard() {
        handshaking.removeIf(channel -> !channel.isOpen());
        return stepsLeft <= 0 && handshaking.isEmpty();
    }
}
