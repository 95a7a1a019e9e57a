package io.dsfm.ratis.network.gateway;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.access.ReadLog;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Goodbye;
import io.dsfm.ratis.proto.GoodbyeReason;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.FrameDecoder;
import io.dsfm.ratis.wire.FrameEncoder;
import io.dsfm.ratis.wire.OwnNodeTransport;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.dsfm.ratis.wire.Transport;
import io.dsfm.ratis.wire.WireProtocol;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A node's client port. It accepts connections, passes requests to the node and sends results back.
 *
 * <p>Threading: any thread may call any method. Connections share {@link #EVENT_LOOPS} threads, or the transport's own
 * event loops. An {@linkplain #inProcess in-process} connection runs on its client's event loop.
 *
 * <p>Failure: a client that violates the protocol, times out or stops reading is disconnected. It uses bounded memory
 * and does not affect other clients' requests.
 */
public final class Gateway implements AutoCloseable {

    /** Enough to decode as many inputs as a node can append. */
    private static final int EVENT_LOOPS = 2;

    /** How long {@link #close} waits for goodbyes to be delivered. */
    private static final long CLOSE_MILLIS = 1_000;

    private final Transport transport;
    private final @Nullable NodeTls tls;
    private final EventLoopGroup eventLoops;
    private final Channel server;
    private final GatewayContext context;

    /**
     * Starts listening on {@code transport}.
     *
     * @param bind an address of that transport
     * @param tls null for plaintext
     * @throws UncheckedIOException if the address cannot be bound
     */
    public Gateway(
            Transport transport,
            SocketAddress bind,
            NodeConfig.Limits limits,
            NodeConfig.Timeouts timeouts,
            NodeService node,
            @Nullable NodeTls tls,
            MetricRegistry metrics) {
        this.tls = tls;
        AtomicInteger connections = new AtomicInteger();
        SendBudget budget = SendBudget.ofMemory(connections::get);
        context = new GatewayContext(
                node,
                transport,
                tls == null ? channel -> Caller.ANYBODY : tls::caller,
                limits,
                timeouts,
                ConcurrentHashMap.newKeySet(),
                connections,
                new ConcurrentHashMap<>(),
                budget,
                new GatewayMetrics(metrics, connections, budget),
                new Denials(metrics),
                new ReadLog("client"),
                new RateLimitedWarning());
        this.transport = transport;
        eventLoops = transport.eventLoops(EVENT_LOOPS, "dsfm-gateway");
        server = transport.listen(eventLoops, bind, this::onConnection, "clients");
    }

    /** Returns the bound address, with the actual port. Only for a socket transport. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    /**
     * Returns a transport for clients inside this node. Their connections to {@code own}, the node's client address, skip
     * the socket and run on the client's event loop. They have the same handlers as any other, TLS included, and so the
     * same checks and limits. Close these clients before the gateway.
     *
     * @param others provides the event loops and the connections to other addresses
     */
    public Transport inProcess(HostPort own, Transport others) {
        ChannelInitializer<Channel> accepting = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                onConnection(channel);
            }
        };
        return new OwnNodeTransport(others, others.address(own.host(), own.port()), () -> new PipeChannel(accepting));
    }

    /** Returns an event loop that a client inside this node may share. It ends with the gateway, or later. */
    public EventLoop eventLoop() {
        return eventLoops.next();
    }

    public int connections() {
        return context.connectionCount().get();
    }

    public Denials denials() {
        return context.denials();
    }

    /**
     * Notifies idle clients of the new leader. Clients with requests in flight are notified through
     * {@link OutcomeSink#onLeaderChanged}, after their released results.
     */
    public void onLeaderChanged(Leader leader) {
        context.connections().forEach(connection -> connection.onLeaderChanged(leader));
    }

    /** Sends the new members to all clients, so that they can still find the group once the old ones are gone. */
    public void onMembersChanged() {
        context.connections().forEach(ConnectionAdapter::onMembersChanged);
    }

    /** Disconnects all clients with a goodbye, in bounded time. */
    @Override
    public void close() {
        server.close().awaitUninterruptibly(CLOSE_MILLIS);
        List<ChannelFuture> closed = new ArrayList<>();
        context.connections().forEach(connection -> {
            // A connection accepted while its event loop was terminating will never be closed, so do not wait for it.
            if (!connection.channel().eventLoop().isTerminated()) {
                closed.add(connection.channel().closeFuture());
            }
            connection.onShutdown();
        });
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MILLIS);
        for (ChannelFuture future : closed) {
            future.awaitUninterruptibly(Math.max(1, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
        }
        transport.release(eventLoops, CLOSE_MILLIS);
    }

    private void onConnection(Channel channel) {
        FrameDecoder decoder = new FrameDecoder(ClientFrame.parser(), WireProtocol.HELLO_FRAME_BYTES);
        if (tls != null) {
            tls.acceptingClient(channel, context.timeouts().handshake(), Gateway::needsTls);
        }
        channel.pipeline()
                .addLast(new IdleStateHandler(context.timeouts().idle().toNanos(), 0, 0, TimeUnit.NANOSECONDS))
                .addLast(decoder)
                .addLast(FrameEncoder.INSTANCE)
                .addLast(new ConnectionAdapter(channel, decoder, context));
    }

    /** An unencrypted goodbye, for a client that does not use TLS. */
    private static ByteBuf needsTls(ChannelHandlerContext context) {
        return FrameEncoder.frame(
                context.alloc(),
                NodeFrame.newBuilder()
                        .setGoodbye(
                                Goodbye.newBuilder()
                                        .setReason(GoodbyeReason.UNSUPPORTED_PROTOCOL)
                                        .setDetail(
                                                "this group requires TLS on its client ports, but the client connected without it;"
                                                        + " configure the client with the CA certificate (for 'dsfm': --tls-trust FILE)"))
                        .build());
    }
}
