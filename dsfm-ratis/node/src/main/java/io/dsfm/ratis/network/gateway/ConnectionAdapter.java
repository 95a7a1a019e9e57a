package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Goodbye;
import io.dsfm.ratis.proto.GoodbyeReason;
import io.dsfm.ratis.proto.Hello;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Pong;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.ConnectFailure;
import io.dsfm.ratis.wire.FrameDecoder;
import io.dsfm.ratis.wire.ProtocolRange;
import io.dsfm.ratis.wire.WireProtocol;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Handles the inbound frames of one connection: the handshake, then requests.
 *
 * <p>Threading: the connection's event loop.
 *
 * <p>Failure: a client that violates the protocol is sent a {@code Goodbye} and disconnected. Other connections are
 * unaffected.
 */
final class ConnectionAdapter extends SimpleChannelInboundHandler<ClientFrame> {

    /** This many connections over the limit get an error message. Any more are closed silently. */
    private static final int REJECTED_MAX = 256;

    /** The last part in this many of all connections is reserved for callers that hold less than that part. */
    private static final int RESERVE_DIVISOR = 10;

    /** A third of the time for which a client waits for a pong. */
    private static final long SLOW_FRAME_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Channel channel;
    private final FrameDecoder decoder;
    private final GatewayContext gateway;
    private final ConnectionPublisher publisher;
    private final Connection sink;
    private final RequestAdapter requests;
    private final Subscriptions subscriptions;
    private final AccessGuard guard;
    private final CallGuard calls;
    private final ConnectionToken token;
    private final SubmitReader submits = new SubmitReader();
    /** The frame that had partly arrived at the last read, and when that was first seen or last reported. */
    private long partialFrame;

    private long partialNanos;
    private boolean handshakeDone;
    /** Whether the client has asked for a tunnel. This node then serves no requests on the connection. */
    private boolean isTunnelRequested;
    /** Once set, the connection carries another member's bytes, so this node must not send frames. */
    private boolean isTunnelOpen;
    /** Whose share this connection counts towards; empty for a node or an anonymous client. Read by any thread. */
    private volatile String holder = "";

    ConnectionAdapter(Channel channel, FrameDecoder decoder, GatewayContext gateway) {
        this.channel = channel;
        this.decoder = decoder;
        this.gateway = gateway;
        guard = new AccessGuard(gateway.denials());
        calls = new CallGuard(gateway.node(), guard, gateway.denials());
        SubmitGate gate = new SubmitGate(gateway.limits().inputBytes(), calls);
        publisher = new ConnectionPublisher(
                channel, gateway::connectionBytes, gateway.budget(), gateway.metrics(), gateway.warning());
        sink = new Connection(channel, publisher, gate, guard);
        requests = new RequestAdapter(gateway, publisher, sink, gate, channel.alloc());
        subscriptions = new Subscriptions(gateway, publisher, sink);
        token = new ConnectionToken(
                gateway.node()::tokens, gateway.warning(), sink, guard, this::onToken, this::goodbye);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        long handshakeNanos = gateway.timeouts().handshake().toNanos();
        int limit = gateway.limits().connections();
        int excess = gateway.connectionCount().incrementAndGet() - limit;
        gateway.connections().add(this);
        if (excess <= 0) {
            context.executor().schedule(this::onHandshakeTimeout, handshakeNanos, TimeUnit.NANOSECONDS);
        } else if (excess <= REJECTED_MAX) {
            goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, "too many connections: connections=" + limit);
        } else {
            context.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (gateway.connections().remove(this)) {
            gateway.connectionCount().decrementAndGet();
        }
        sink.onClosed();
        requests.onClosed();
        subscriptions.onClosed();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ClientFrame frame) {
        if (publisher.isClosing()) {
            return;
        }
        if (isTunnelRequested) {
            goodbye(GoodbyeReason.PROTOCOL_VIOLATION, "frame before the tunnel is open: kind=" + frame.getKindCase());
        } else if (frame.hasHello()) {
            onHello(frame.getHello());
        } else if (!handshakeDone) {
            goodbye(GoodbyeReason.UNSUPPORTED_PROTOCOL, "first frame is not Hello: kind=" + frame.getKindCase());
        } else if (frame.hasPing()) {
            Pong pong = Pong.newBuilder()
                    .setCorrelationId(frame.getPing().getCorrelationId())
                    .build();
            publisher.send(NodeFrame.newBuilder().setPong(pong).build());
        } else if (isRefused(frame)) {
            gateway.metrics().refusals.mark();
        } else if (!requests.onFrame(frame) && !subscriptions.onFrame(frame)) {
            goodbye(GoodbyeReason.PROTOCOL_VIOLATION, "unknown frame: kind=" + frame.getKindCase());
        }
    }

    /** Handles an ordinary batch of requests in place. Any other frame is left to {@link #channelRead0}. */
    private boolean trySubmit(ByteBuf in, int offset, int length) {
        if (publisher.isClosing() || !guard.maySubmit() || !submits.tryWrapFrame(in, offset, length)) {
            return false;
        }
        requests.onSubmits(submits);
        return true;
    }

    private boolean isRefused(ClientFrame frame) {
        boolean isCall = frame.hasQuery() && !frame.getQuery().hasTables();
        List<NodeFrame> refusal = isCall ? null : guard.refusal(frame); // a call's right depends on its name
        Refusal ofQuery = isCall ? calls.check(frame.getQuery()) : null;
        if (ofQuery != null) {
            refusal = List.of(NodeFrame.newBuilder().setRefusal(ofQuery).build());
        }
        if (refusal != null) {
            refusal.forEach(publisher::send);
        }
        return refusal != null;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        requests.onReadComplete();
        reportSlowFrame();
        context.flush();
    }

    /** Keeps a client on a slow link from giving up on this node while it sends a large request. */
    private void reportSlowFrame() {
        long partial = handshakeDone ? decoder.partialFrame() : 0;
        long nowNanos = partial == 0 ? 0 : System.nanoTime();
        if (partial != partialFrame) {
            partialFrame = partial;
            partialNanos = nowNanos;
        } else if (partial != 0 && nowNanos - partialNanos >= SLOW_FRAME_NANOS) {
            partialNanos = nowNanos;
            publisher.send(NodeFrame.newBuilder()
                    .setPong(Pong.newBuilder().setReceiving(true))
                    .build());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            goodbye(
                    GoodbyeReason.TIMED_OUT,
                    "idle timeout: idleMillis=" + gateway.timeouts().idle().toMillis());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            context.close();
        } else if (!handshakeDone) {
            goodbye(GoodbyeReason.UNSUPPORTED_PROTOCOL, "first frame is not Hello: " + cause.getMessage());
        } else if (cause instanceof TooLongFrameException) {
            goodbye(GoodbyeReason.FRAME_TOO_LARGE, cause.getMessage());
        } else {
            goodbye(GoodbyeReason.PROTOCOL_VIOLATION, "malformed frame: " + cause.getMessage());
        }
    }

    /** Handles the handshake. A client that is searching for the leader repeats it to get a fresh leader hint. */
    private void onHello(Hello hello) {
        Welcome welcome = gateway.node().welcome();
        ProtocolRange offered = ProtocolRange.of(hello.getProtocolVersion(), hello.getNewestProtocolVersion());
        int version = WireProtocol.VERSIONS.common(offered);
        if (hello.getMagic() != WireProtocol.MAGIC || version == ProtocolRange.NONE) {
            goodbye(
                    GoodbyeReason.UNSUPPORTED_PROTOCOL,
                    "unsupported protocol: magic=0x" + Integer.toHexString(hello.getMagic()) + ", version="
                            + offered + ", accepted: 0x" + Integer.toHexString(WireProtocol.MAGIC) + ", "
                            + WireProtocol.VERSIONS);
        } else if (!hello.getGroup().isEmpty() && !hello.getGroup().equals(welcome.getGroup())) {
            goodbye(
                    GoodbyeReason.WRONG_GROUP,
                    "node belongs to another group: group=" + hello.getGroup() + ", accepted: " + welcome.getGroup());
        } else if (handshakeDone) {
            answer(hello, welcome);
        } else {
            onFirstHello(hello, welcome);
        }
    }

    private void onFirstHello(Hello hello, Welcome welcome) {
        Caller client = gateway.callers().apply(channel);
        if (!tryTakeShare(client)) {
            return;
        }
        if (!hello.getTunnelTo().isEmpty()) {
            openTunnel(hello.getTunnelTo());
            return;
        }
        calls.admit(gateway.node().identify(client));
        handshakeDone = true;
        decoder.shortcut(this::trySubmit);
        decoder.limit(WireProtocol.clientFrameBytes(gateway.limits().inputBytes()));
        answer(hello, welcome);
    }

    private void answer(Hello hello, Welcome welcome) {
        if (hello.getToken().isEmpty()) {
            sendWelcome(welcome);
        } else {
            token.onToken(hello.getToken(), requests.hasClients());
        }
    }

    private void onToken() {
        if (tryTakeShare(guard.caller())) {
            welcomeAgain();
        }
    }

    /** Counts this connection towards a caller's share, or closes it if it is reserved for others. */
    private boolean tryTakeShare(Caller client) {
        String name = client.keyOwner();
        int limit = gateway.limits().connections();
        int reserve = Math.max(1, limit / RESERVE_DIVISOR);
        boolean isNew = !name.isEmpty() && !name.equals(holder);
        if (isNew && gateway.connectionCount().get() > limit - reserve) {
            long held = gateway.connections().stream()
                    .filter(other -> other.holder.equals(name))
                    .count();
            if (held >= reserve) {
                goodbye(
                        GoodbyeReason.TOO_MANY_CONNECTIONS,
                        "too many connections of one caller, the rest are reserved for others: name=" + name + ", held="
                                + held + ", limits.connections=" + limit);
                return false;
            }
        }
        holder = name;
        return true;
    }

    private void openTunnel(String address) {
        isTunnelRequested = true;
        HostPort member;
        try {
            member = gateway.node().tunnelTarget(address);
        } catch (RefusedException e) {
            goodbye(GoodbyeReason.NO_TUNNEL, e.refusal().getDetail());
            return;
        }
        ChannelFuture connecting = Tunnel.connect(gateway.transport(), channel, member);
        connecting.addListener(done -> {
            if (!done.isSuccess()) {
                goodbye(Goodbye.newBuilder()
                        .setReason(GoodbyeReason.NO_TUNNEL)
                        .setDetail(ConnectFailure.describe(done.cause()))
                        .setMemberUnreachable(true)
                        .build());
            } else if (channel.isActive() && !publisher.isClosing()) {
                publisher.send(NodeFrame.newBuilder()
                        .setWelcome(Welcome.newBuilder().setTunnel(true))
                        .build());
                publisher.flush();
                isTunnelOpen = true;
                Tunnel.open(channel, decoder, connecting.channel());
            }
        });
    }

    private void sendWelcome(Welcome welcome) {
        publisher.send(NodeFrame.newBuilder()
                .setWelcome(token.describe(welcome.toBuilder())
                        .setProtocolVersion(WireProtocol.VERSION)
                        .setMaxFrameBytes(
                                WireProtocol.clientFrameBytes(gateway.limits().inputBytes()))
                        .setMaxInputBytes(gateway.limits().inputBytes())
                        .setLeader(gateway.node().leader())
                        .setMayNotSubmit(!guard.maySubmit()))
                .build());
    }

    /** Sends the new member list to the client. Any thread. */
    void onMembersChanged() {
        sink.execute(() -> {
            if (handshakeDone) {
                welcomeAgain();
            }
        });
    }

    private void welcomeAgain() {
        sendWelcome(gateway.node().welcome());
        publisher.flush();
    }

    private void onHandshakeTimeout() {
        if (!handshakeDone && !isTunnelOpen) {
            goodbye(
                    GoodbyeReason.TIMED_OUT,
                    "handshake timed out: afterMillis="
                            + gateway.timeouts().handshake().toMillis());
        }
    }

    private void goodbye(GoodbyeReason reason, String detail) {
        goodbye(Goodbye.newBuilder().setReason(reason).setDetail(detail).build());
    }

    private void goodbye(Goodbye goodbye) {
        if (isTunnelOpen) {
            channel.close();
            return;
        }
        decoder.discardAll();
        sink.onClosed();
        publisher.goodbye(goodbye);
    }

    /** Disconnects the client because the gateway is closing. Any thread. */
    void onShutdown() {
        sink.execute(() -> goodbye(GoodbyeReason.SHUTTING_DOWN, "node is shutting down"));
    }

    /** Sends the new leader to an idle client; busy clients get it through their sinks. Any thread. */
    void onLeaderChanged(Leader leader) {
        sink.execute(() -> {
            if (handshakeDone && !requests.hasClients()) {
                sink.onLeaderChanged(leader);
            }
        });
    }

    Channel channel() {
        return channel;
    }
}
