package io.dsfm.ratis.client;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Goodbye;
import io.dsfm.ratis.proto.GoodbyeReason;
import io.dsfm.ratis.proto.Hello;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Ping;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.tls.TlsFailure;
import io.dsfm.ratis.wire.ConnectFailure;
import io.dsfm.ratis.wire.FrameDecoder;
import io.dsfm.ratis.wire.FrameEncoder;
import io.dsfm.ratis.wire.Transport;
import io.dsfm.ratis.wire.WireProtocol;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one node, from the connection attempt until it is closed. Tunnels, TLS and the token are all part of its
 * handshake, so a listener sees the same link with or without them.
 *
 * <p>Threading: the client's event loop, which is also the channel's.
 */
final class NodeLink {

    /** The value of {@link #askedNanos()} when no response is outstanding. */
    static final long NOT_ASKED = Long.MIN_VALUE;

    /** The ping interval of an idle link. Pings keep the node from closing it and show the client that it works. */
    static final long PING_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The timeout for connecting, for the welcome and for a pong. */
    static final long RESPONSE_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

    private static final String DECODER = "frames";
    private static final String HANDSHAKE_FAILED = "TLS handshake failed: ";
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 << 10, 1 << 20);

    /** Receives a link's events on the client's event loop. */
    interface Listener {
        /** The node sent a frame other than a batch of outcomes. The first is a {@link Welcome}, after the token if any. */
        void onFrame(NodeLink link, NodeFrame frame);

        /** The node sent a batch of outcomes. The reader is valid only during the call. */
        default void onOutcomes(NodeLink link, OutcomeReader outcomes) {}

        /** More of a frame has arrived, but not all of it. */
        default void onArriving(NodeLink link) {}

        /** All frames received so far have been delivered. */
        default void onReadComplete(NodeLink link) {}

        default void onWritable(NodeLink link) {}

        /** The link has failed or was closed. Called once. */
        void onClosed(NodeLink link, String reason);
    }

    private final Route route;
    private final Routes routes;
    private final @Nullable ClientTls tls;
    private final @Nullable LinkToken token;
    private final String group;
    private final Listener listener;
    private final FrameDecoder decoder = new FrameDecoder(NodeFrame.parser(), WireProtocol.NODE_FRAME_BYTES);
    private final Channel channel;
    private @Nullable Welcome welcome;
    /** Whether the node at the other end of the socket has opened the route's tunnel. */
    private boolean isTunnelOpen;

    private boolean isIncompatible;
    private volatile boolean wasConnected;
    private boolean isForeign;
    private volatile boolean isTokenRefused;
    private volatile Goodbye goodbye = Goodbye.getDefaultInstance();
    private boolean closed;
    private long askedNanos;
    /** When the last frame, or a part of one, arrived. */
    private long heardNanos;

    NodeLink(
            Transport transport,
            EventLoop eventLoop,
            Route route,
            Routes routes,
            String group,
            @Nullable ClientTls tls,
            @Nullable ClientToken token,
            Listener listener,
            long nowNanos) {
        this.route = route;
        this.routes = routes;
        this.tls = tls;
        this.token = token == null ? null : new LinkToken(token, this, group, eventLoop);
        HostPort dial = route.dial();
        this.group = group;
        this.listener = listener;
        askedNanos = nowNanos;
        heardNanos = nowNanos;
        SocketAddress remote = transport.address(dial.host(), dial.port());
        var connecting = transport
                .connecting(eventLoop, (int) TimeUnit.NANOSECONDS.toMillis(RESPONSE_NANOS), remote)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel ch) {
                        if (tls != null) {
                            ch.pipeline().addLast(tls.connecting(ch.alloc(), dial, route.advertised()));
                        }
                        decoder.shortcut(NodeLink.this::tryReadOutcomes);
                        ch.pipeline().addLast(DECODER, decoder).addLast(FrameEncoder.INSTANCE, new FrameAdapter());
                    }
                })
                .connect(remote);
        channel = connecting.channel();
        connecting.addListener(connected -> {
            if (!connected.isSuccess()) {
                // Deferred, because this may run before the constructor returns.
                eventLoop.execute(() -> close(ConnectFailure.describe(connected.cause())));
            }
        });
    }

    HostPort address() {
        return route.address();
    }

    Route route() {
        return route;
    }

    /** The node's latest welcome; null until the first one. */
    @Nullable
    Welcome welcome() {
        return welcome;
    }

    boolean isOpen() {
        return welcome != null && !closed;
    }

    /** Whether the node has rejected this client permanently: wrong group or unsupported protocol. */
    boolean isIncompatible() {
        return isIncompatible;
    }

    /** Whether the socket was ever connected. Any thread. */
    boolean wasConnected() {
        return wasConnected;
    }

    /** Why the node has closed the link; empty if it has not. Any thread. */
    Goodbye goodbye() {
        return goodbye;
    }

    boolean isWritable() {
        return channel.isWritable();
    }

    long heardNanos() {
        return heardNanos;
    }

    /** When the oldest unanswered connect, hello or ping was started; {@link #NOT_ASKED} for none. */
    long askedNanos() {
        return askedNanos;
    }

    void send(ClientFrame.Builder frame) {
        channel.write(frame.build(), channel.voidPromise());
    }

    /** Encodes the batch before it returns. */
    void send(SubmitFrame batch) {
        ByteBuf frame = channel.alloc().ioBuffer(batch.sizeBytes());
        try {
            batch.writeTo(frame);
            channel.write(frame, channel.voidPromise());
        } catch (IOException | RuntimeException e) {
            frame.release();
            channel.pipeline().fireExceptionCaught(e);
        }
    }

    void sendAndFlush(ClientFrame.Builder frame) {
        send(frame);
        flush();
    }

    void flush() {
        channel.flush();
    }

    /** Sends a ping, unless a response is already outstanding. */
    void ping(long nowNanos) {
        ask(ClientFrame.newBuilder().setPing(Ping.getDefaultInstance()), nowNanos);
    }

    /** Asks for the leader, unless a response is already outstanding. The node replies with a {@link Welcome}. */
    void askLeader(long nowNanos) {
        ask(ClientFrame.newBuilder().setHello(WireProtocol.hello(group)), nowNanos);
    }

    /** Closes the link to a node that this client must never use. */
    void reject(String reason) {
        isIncompatible = true;
        isForeign = true;
        close(reason);
    }

    /** Whether the link was closed by {@link #reject}. */
    boolean isForeign() {
        return isForeign;
    }

    /** Whether the link was closed because the node does not accept the client's token, or no longer does. */
    boolean isTokenRefused() {
        return isTokenRefused;
    }

    void close(String reason) {
        if (closed) {
            return;
        }
        closed = true;
        channel.close();
        if (token != null) {
            token.close();
        }
        if (welcome == null && !isTokenRefused) {
            routes.onFailed(route, ClientClock.nanos());
        }
        listener.onClosed(this, reason);
    }

    private void ask(ClientFrame.Builder question, long nowNanos) {
        if (askedNanos == NOT_ASKED) {
            askedNanos = nowNanos;
            sendAndFlush(question);
        }
    }

    /** Delivers a batch of outcomes straight from the receive buffer. All other frames reach {@link FrameAdapter}. */
    private boolean tryReadOutcomes(ByteBuf in, int offset, int length) {
        OutcomeReader outcomes = isOpen() ? OutcomeReader.tryRead(in, offset, length) : null;
        if (outcomes == null) {
            return false;
        }
        onHeard();
        listener.onOutcomes(this, outcomes);
        return true;
    }

    private void onHeard() {
        askedNanos = NOT_ASKED;
        heardNanos = ClientClock.nanos();
    }

    static String describeFailure(Throwable cause, boolean isWelcomed) {
        if (TlsFailure.isTls(cause)) {
            return HANDSHAKE_FAILED + TlsFailure.describe(cause);
        }
        return !isWelcomed && cause instanceof DecoderException
                ? "the peer does not speak the client protocol: is this a node's raft-address instead of its client-address?"
                : "connection failed: " + cause.getMessage();
    }

    private final class FrameAdapter extends SimpleChannelInboundHandler<NodeFrame> {

        @Override
        public void channelActive(ChannelHandlerContext context) {
            wasConnected = true;
            sayHello();
        }

        private void sayHello() {
            Hello.Builder hello = WireProtocol.hello(group).toBuilder();
            if (isAwaitingTunnel()) {
                hello.setTunnelTo(route.address().toString());
            }
            sendAndFlush(ClientFrame.newBuilder().setHello(hello));
        }

        private boolean isAwaitingTunnel() {
            return route.isTunnel() && !isTunnelOpen;
        }

        /** Starts over inside the tunnel. The member sends nothing before that, so the decoder is empty. */
        private void onTunnelReply(NodeFrame frame) {
            if (frame.hasGoodbye()) {
                goodbye = frame.getGoodbye();
                close(frame.getGoodbye().getDetail());
            } else if (!frame.getWelcome().getTunnel()) {
                close("that node runs an older version, which has no tunnels");
            } else {
                isTunnelOpen = true;
                askedNanos = ClientClock.nanos();
                if (tls != null) {
                    channel.pipeline()
                            .addBefore(
                                    DECODER, null, tls.connecting(channel.alloc(), route.address(), route.address()));
                }
                sayHello();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, NodeFrame frame) {
            if (closed) {
                return;
            }
            if (isAwaitingTunnel()) {
                onTunnelReply(frame);
                return;
            }
            if (isVerifyingToken() && !endsVerification(frame)) {
                return; // the welcome that accepts the token has the newest leader and members
            }
            onHeard();
            if (frame.hasGoodbye()) {
                goodbye = frame.getGoodbye();
                GoodbyeReason reason = frame.getGoodbye().getReason();
                isTokenRefused = reason == GoodbyeReason.UNAUTHENTICATED;
                isIncompatible = reason == GoodbyeReason.WRONG_GROUP || reason == GoodbyeReason.UNSUPPORTED_PROTOCOL;
                close("node closed the connection: reason=" + reason + ", detail="
                        + frame.getGoodbye().getDetail());
                return;
            }
            if (frame.hasWelcome()) {
                if (!route.leadsTo(frame.getWelcome())) {
                    close("another node answers: node=" + frame.getWelcome().getNode() + ", group="
                            + frame.getWelcome().getGroup());
                    return;
                }
                routes.onWelcome(route, frame.getWelcome());
                if (token != null && !token.isPresented()) {
                    present(token, frame.getWelcome());
                    return;
                }
                welcome = frame.getWelcome();
            } else if (welcome == null) {
                close("expected a welcome: kind=" + frame.getKindCase());
                return;
            }
            if (frame.hasOutcomes()) {
                listener.onOutcomes(NodeLink.this, OutcomeReader.of(frame.getOutcomes()));
            } else {
                listener.onFrame(NodeLink.this, frame);
            }
        }

        private void present(LinkToken own, Welcome first) {
            askedNanos = ClientClock.nanos();
            String problem = own.present(first);
            if (problem != null) {
                isTokenRefused = true;
                close(problem);
            }
        }

        private boolean isVerifyingToken() {
            return welcome == null && token != null && token.isPresented();
        }

        private static boolean endsVerification(NodeFrame frame) {
            return frame.hasGoodbye() || !frame.getWelcome().getTokenCaller().isEmpty();
        }

        /** Restarts the response timeout after the TLS handshake, so that the welcome gets the full timeout. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && !closed) {
                if (handshake.isSuccess()) {
                    askedNanos = ClientClock.nanos();
                } else {
                    close(HANDSHAKE_FAILED + TlsFailure.describe(handshake.cause()));
                }
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            if (isOpen() && decoder.partialFrame() > 0) {
                onHeard();
                listener.onArriving(NodeLink.this);
            }
            if (!closed) {
                listener.onReadComplete(NodeLink.this);
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (!closed && channel.isWritable()) {
                listener.onWritable(NodeLink.this);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            close("connection lost");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            close(describeFailure(cause, welcome != null));
        }
    }
}
