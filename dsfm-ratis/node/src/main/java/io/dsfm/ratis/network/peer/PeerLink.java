package io.dsfm.ratis.network.peer;

import static io.netty.util.NetUtil.toSocketAddressString;

import io.dsfm.ratis.network.legacy.LegacyAdapter;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.Introduction;
import io.dsfm.ratis.peer.PeerBody;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerReceiver;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.tls.TlsFailure;
import io.dsfm.ratis.wire.ConnectFailure;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.dsfm.ratis.wire.SocketTransport;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * This node's outbound connection to one peer, re-established whenever it is lost.
 *
 * <p>Threading: any thread may send; everything else runs on one event loop.
 */
final class PeerLink {

    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    /** The reconnect backoff: fast after a brief loss, and cheap while the peer is down. */
    private static final long RETRY_MILLIS_MIN = 10;

    private static final long RETRY_MILLIS_MAX = 200;
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
    private static final long CHECK_MILLIS = 100;
    /** After this much idle time, the link is probed with a request that every node rejects immediately. */
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final PeerBody NOTHING = PeerBody.of(new byte[0]);

    private final String node;
    /** Evaluated for each connection, because its content may change. */
    private final Supplier<Hello> hello;

    private final FeatureGate features;

    /** The peer's addresses, tried round-robin. */
    private volatile List<InetSocketAddress> addresses;
    /** The connected address, or the one tried last. */
    private volatile InetSocketAddress address;

    private final EventLoop eventLoop;
    private final @Nullable NodeTls tls;
    private final RateLimitedWarning warning;
    private final PendingRequests requests;
    /** Null while the link is down. */
    private volatile @Nullable SendQueue out;

    private volatile String refusal = "";
    private volatile boolean isClosed;
    private volatile List<Future<?>> checks = List.of();
    private long probedNanos = System.nanoTime();

    /** The latest connection, whether or not it is up. */
    private volatile @Nullable Channel attempt;

    /** The resolved address of the last connection. Reconnecting to it detects an exited process without DNS. */
    private @Nullable SocketAddress reachedAt;

    private long retryMillis = RETRY_MILLIS_MIN;
    /** The latest scheduled connection attempt. */
    private @Nullable Future<?> retry;
    /** Whether the link has been up since the peer was last reported gone. */
    private boolean wasUp;

    private @Nullable PeerReceiver receiver;
    /** Completed when the next connection is up. */
    private final List<CompletableFuture<Void>> awaiting = new ArrayList<>();

    PeerLink(
            String node,
            Supplier<Hello> hello,
            FeatureGate features,
            List<InetSocketAddress> addresses,
            EventLoopGroup eventLoops,
            long answerTimeoutNanos,
            @Nullable NodeTls tls,
            RateLimitedWarning warning) {
        this.tls = tls;
        this.warning = warning;
        this.node = node;
        this.hello = hello;
        this.features = features;
        this.addresses = addresses;
        this.address = addresses.get(addresses.size() - 1); // so that the first address is tried next
        this.eventLoop = eventLoops.next();
        this.requests = new PendingRequests(node, answerTimeoutNanos);
    }

    void start(PeerReceiver to) {
        eventLoop.execute(() -> {
            receiver = to;
            connect();
        });
        checks = List.of(
                eventLoop.scheduleWithFixedDelay(
                        this::checkTimeouts, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS),
                // A separate task, so that timeouts are still checked if a probe throws.
                eventLoop.scheduleWithFixedDelay(this::probe, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** The peer's address while the link is up. */
    InetSocketAddress address() {
        return address;
    }

    /** Replaces the peer's addresses. Returns false, so that the link is replaced, if they omit the current one. */
    synchronized boolean tryMove(List<InetSocketAddress> others) {
        boolean isCurrent = others.contains(address);
        if (isCurrent) {
            addresses = others;
        }
        return isCurrent;
    }

    boolean isUp() {
        return out != null;
    }

    /** Runs the action once the current connection has ended, or immediately if there is none. */
    void whenDown(Runnable action) {
        SendQueue up = out;
        if (up == null) {
            action.run();
        } else {
            up.channel().closeFuture().addListener(closed -> action.run());
        }
    }

    /** Why the peer rejected the last handshake; empty if it did not. */
    String refusal() {
        return refusal;
    }

    EventLoop eventLoop() {
        return eventLoop;
    }

    CompletableFuture<byte[]> ask(PeerMessage message, PeerBody body) {
        SendQueue up = out;
        if (up == null) {
            return CompletableFuture.failedFuture(PeerException.withoutLink("not connected: node=" + node));
        }
        if (!features.permits(node)) {
            up.channel().close();
            return CompletableFuture.failedFuture(PeerException.withoutLink("feature level refused: node=" + node));
        }
        return up.isLegacy(message)
                ? LegacyAdapter.ask(body.toArray(), legacy -> send(up, message, PeerBody.of(legacy)))
                : send(up, message, body);
    }

    private CompletableFuture<byte[]> send(SendQueue up, PeerMessage message, PeerBody body) {
        PendingRequests.Request request = requests.begin(message, up.channel());
        up.send(Frame.ASK, message.code(), request.id(), body);
        if (up != out) {
            requests.onLost(up.channel()); // the link was lost, possibly before this request was registered
        }
        return request.answer();
    }

    void tell(PeerMessage message, byte[] body) {
        SendQueue up = out;
        if (up != null) {
            up.tell(message, body);
        }
    }

    /** Drops the connection. Completes when a new one is up, which never happens after {@link #close}. */
    CompletableFuture<Void> reconnect() {
        CompletableFuture<Void> reconnected = new CompletableFuture<>();
        eventLoop.execute(() -> {
            awaiting.add(reconnected);
            SendQueue up = out;
            if (up != null) {
                up.channel().close();
            }
        });
        return reconnected;
    }

    /** Ends the reconnect backoff, because the peer has connected to this node and so is listening. */
    void onPeerHeard() {
        eventLoop.execute(() -> {
            if (retry != null && retry.cancel(false)) {
                retry = null;
                connect();
            }
        });
    }

    void close() {
        isClosed = true;
        checks.forEach(check -> check.cancel(false));
        SendQueue up = out;
        if (up != null) {
            up.endDirectWrites();
        }
        Channel open = attempt;
        if (open != null) {
            open.close();
        }
    }

    private synchronized InetSocketAddress nextAddress() {
        List<InetSocketAddress> known = addresses;
        address = known.get((known.indexOf(address) + 1) % known.size());
        return address;
    }

    private void connect() {
        if (isClosed) {
            return;
        }
        SocketAddress before = reachedAt;
        SocketAddress target = before == null ? nextAddress() : before;
        reachedAt = null;
        ChannelFuture connecting = SocketTransport.INSTANCE
                .connecting(eventLoop, CONNECT_TIMEOUT_MILLIS)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connected) {
                        connected.config().setRecvByteBufAllocator(Frame.readBuffers());
                        if (tls != null) {
                            connected.pipeline().addLast(tls.connecting(connected.alloc()));
                        } else {
                            DirectWriter.addTo(connected);
                        }
                        connected.pipeline().addLast(new ArrivingReplies(requests::onArriving), new Handler());
                    }
                })
                .connect(target);
        attempt = connecting.channel();
        if (isClosed) {
            connecting.channel().close(); // a concurrent close() missed this channel
        }
        connecting.addListener(done -> {
            if (!done.isSuccess()) {
                if (wasUp && ConnectFailure.isRefused(done.cause())) {
                    wasUp = false; // report only once
                    // The peer will not be back soon, and the failover needs the CPU.
                    retryMillis = RETRY_MILLIS_MAX;
                    receiver().onGone(node);
                }
                connectLater();
            }
        });
    }

    private void connectLater() {
        if (!isClosed && !eventLoop.isShuttingDown()) {
            retry = eventLoop.schedule(this::connect, retryMillis, TimeUnit.MILLISECONDS);
            retryMillis = Math.min(2 * retryMillis, RETRY_MILLIS_MAX);
        }
    }

    /** Closes the connection to an unresponsive peer, which TCP may still consider alive. */
    private void checkTimeouts() {
        Channel silent = requests.check();
        if (silent != null) {
            String text = "a node is not responding, reconnecting: node=" + node;
            warning.log(LOG, Level.INFO, "silent: " + node, text);
            silent.close();
        }
    }

    /** Probes an idle link. Otherwise one-way messages could be lost unnoticed until TCP times out. */
    private void probe() {
        long nowNanos = System.nanoTime();
        if (out != null && requests.idleNanos() > PROBE_NANOS && nowNanos - probedNanos > PROBE_NANOS) {
            probedNanos = nowNanos;
            CompletableFuture<byte[]> unused = ask(PeerMessage.PROGRESS, NOTHING);
        }
    }

    private boolean isUp(Channel channel) {
        SendQueue up = out;
        return up != null && up.channel() == channel;
    }

    private PeerReceiver receiver() {
        return Objects.requireNonNull(receiver);
    }

    private final class Handler extends SimpleChannelInboundHandler<ByteBuf> {

        /** Whether the {@link FeatureGate} has closed this connection. Frames that were already read are dropped. */
        private boolean isRefused;

        /** The feature level in this connection's welcome. */
        private FeatureLevel level = FeatureLevel.LEGACY;

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (tls == null) {
                sayHello(context);
            }
            Frame.limitHandshake(context, () -> isUp(context.channel()));
        }

        private void sayHello(ChannelHandlerContext context) {
            Frame.send(context.channel(), Frame.HELLO, 0, 0, hello.get().encode());
        }

        /** With TLS, sends the hello only after the peer's certificate has been verified. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (tls != null && event instanceof SslHandshakeCompletionEvent handshake) {
                if (!handshake.isSuccess()) {
                    warnOfTls(handshake.cause());
                    return;
                }
                try {
                    tls.requireNode(context.channel(), node);
                    sayHello(context);
                } catch (IOException e) {
                    warn("unexpected node at this address", String.valueOf(e.getMessage()));
                    context.close();
                }
            }
        }

        private void warnOfTls(Throwable cause) {
            if (!isClosed) {
                String reason = TlsFailure.describe(cause);
                warn(
                        "TLS connection to a node failed",
                        TlsFailure.isWithoutTls(cause) ? reason + "; " + NodeTls.ALL_OR_NONE : reason);
            }
        }

        private void warn(String what, String reason) {
            String text = what + ": node=" + node + ", address=" + toSocketAddressString(address) + ", " + reason;
            warning.log(LOG, Level.WARN, node + reason, text);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            if (isRefused || (isUp(context.channel()) && !features.permits(node))) {
                refuse(context);
                return;
            }
            int kind = frame.readUnsignedByte();
            if (kind != Frame.TELL) { // a one-way message does not show that this node's requests arrive
                requests.onHeard();
            }
            int code = frame.readUnsignedByte();
            long correlationId = frame.readLong();
            byte[] body = Frame.readBody(frame);
            switch (kind) {
                case Frame.WELCOME -> onWelcome(context, body);
                case Frame.TELL -> {
                    PeerMessage message = PeerMessage.of(code);
                    receiver()
                            .onTell(
                                    node,
                                    message,
                                    LegacyAdapter.isNeeded(level, message) ? LegacyAdapter.readNotice(body) : body);
                }
                case Frame.REPLY -> requests.onAnswer(correlationId, body, null);
                case Frame.FAILURE -> {
                    String reason = new String(body, StandardCharsets.UTF_8);
                    if (out == null) {
                        onRejected(context, correlationId, reason);
                    } else {
                        requests.onAnswer(correlationId, body, reason);
                    }
                }
                default -> context.close();
            }
        }

        private void onWelcome(ChannelHandlerContext context, byte[] body) {
            refusal = "";
            boolean isAdmitted = features.tryAdmit(node, body);
            if (!isAdmitted) {
                refuse(context);
                return;
            }
            reachedAt = context.channel().remoteAddress();
            level = FeatureGate.levelOf(body);
            out = new SendQueue(context.channel(), level);
            wasUp = true;
            retryMillis = RETRY_MILLIS_MIN;
            receiver().onLinkUp(node);
            awaiting.forEach(reconnected -> reconnected.complete(null));
            awaiting.clear();
        }

        /** The peer has rejected the hello. It sends its group id if it has data for a group of this name. */
        private void onRejected(ChannelHandlerContext context, long groupId, String reason) {
            if (groupId != Introduction.NONE) {
                receiver().onData(node);
            }
            refusal = reason;
            String text = "handshake rejected by a node: node=" + node + ", address=" + toSocketAddressString(address)
                    + ", " + reason;
            warning.log(LOG, Level.WARN, reason, text);
            context.close();
        }

        private void refuse(ChannelHandlerContext context) {
            isRefused = true;
            String reason = features.refusal(node);
            if (!reason.isEmpty()) {
                // The same key as for the peer's inbound connection, so that the reason is logged once.
                warning.log(LOG, Level.WARN, reason, "not connecting to a node: " + reason);
            }
            context.close();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            boolean isLoss = isUp(context.channel());
            if (isLoss) {
                out = null;
            }
            requests.onLost(context.channel());
            if (isLoss && !isClosed) {
                receiver().onLinkDown(node);
                connect(); // immediately: a refused connection triggers the failover
            } else {
                connectLater();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (!isUp(context.channel()) && TlsFailure.isTls(cause)) {
                warnOfTls(cause); // in TLS 1.3, the peer may reject this node's certificate after the handshake
            } else {
                LOG.debug("connection to a node failed: node={}, {}", node, cause.toString());
            }
            context.close();
        }
    }
}
