package io.dsfm.ratis.api.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.Methods;
import io.dsfm.ratis.api.json.JsonApi;
import io.dsfm.ratis.api.token.TokenAuthenticator;
import io.dsfm.ratis.support.thread.NodeThreads;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.ratis.wire.Transport;
import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The API port's listening socket, with its connections and threads. grpc-java's server owns the socket, and lets a
 * {@link ProtocolDetector} set up each connection.
 *
 * <p>Threading: thread-safe. gRPC handlers run on the event loop, so they must not block.
 */
public final class Listener implements AutoCloseable {

    public static final Attributes.Key<Caller> CALLER = Attributes.Key.create("dsfm-caller");

    private static final int BACKLOG = 1_024;
    private static final int WINDOW_BYTES_MIN = 1 << 20;

    /** How long an HTTP/2 client may be silent before a ping checks that it is still there. */
    private static final long PING_SECONDS = 60;

    private final Connections connections;
    private final EventLoopGroup eventLoops;
    private final ExecutorService worker;
    private final Server server;

    /**
     * Starts listening.
     *
     * @param methods the methods of the JSON API
     * @param admission the budget of calls; a gRPC handler takes its own permit
     * @param tokens authenticates JSON calls; null if the port takes no tokens
     * @param services adds the gRPC services. Except for reflection, they see a call once its request is complete
     */
    public Listener(
            SocketAddress address,
            @Nullable NodeTls tls,
            UnaryOperator<Caller> policy,
            @Nullable TokenAuthenticator tokens,
            Limits limits,
            Methods methods,
            Admission admission,
            Consumer<ServerBuilder<?>> services)
            throws IOException {
        GrpcLogs.restrict();

        eventLoops = SocketTransport.INSTANCE.eventLoops(1, NodeThreads.name("dsfm-api"));
        // The permits of the calls bound its queue.
        worker = Executors.newSingleThreadExecutor(new DefaultThreadFactory("dsfm-api-json", true));
        connections = new Connections(limits);
        JsonApi json = new JsonApi(methods, admission, limits.json(), limits.message(), worker, tokens);
        try {
            NettyServerBuilder builder = builder(address, new Negotiator(connections, json, tls, policy), limits)
                    .bossEventLoopGroup(eventLoops)
                    .workerEventLoopGroup(eventLoops);
            services.accept(builder);
            server = builder.build().start();
        } catch (IOException | RuntimeException e) {
            worker.shutdown();
            SocketTransport.INSTANCE.release(eventLoops, Transport.RELEASE_MILLIS);
            throw e;
        }
    }

    private static NettyServerBuilder builder(SocketAddress address, Negotiator negotiator, Limits limits) {
        int messageBytes = limits.message().bytesMax();
        return NettyServerBuilder.forAddress(address, InternalNettyServerCredentials.create(negotiator))
                .channelType(SocketTransport.INSTANCE.serverChannel())
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .withOption(ChannelOption.SO_REUSEADDR, true)
                .withChildOption(ChannelOption.TCP_NODELAY, true)
                .directExecutor()
                // To grpc-java, an HTTP/1.1 connection never finishes its handshake. Connection has the timeout.
                .handshakeTimeout(Long.MAX_VALUE, MILLISECONDS)
                // A whole request must fit, because grpc-java returns its bytes to the window only once it is complete.
                .flowControlWindow(Math.max(WINDOW_BYTES_MIN, 4 * messageBytes))
                .maxInboundMessageSize(messageBytes)
                .maxInboundMetadataSize(Limits.HEADER_BYTES)
                .maxConnectionIdle(limits.idle().toNanos(), NANOSECONDS)
                .keepAliveTime(PING_SECONDS, SECONDS)
                .permitKeepAliveTime(0, SECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    public int port() {
        return server.getPort();
    }

    /** Returns the event loop that serves all connections. Work that runs on it needs no hand-off between threads. */
    public EventLoop eventLoop() {
        return eventLoops.next();
    }

    /** Stops accepting connections, and closes each open one once its calls have been answered. Does not block. */
    public void shutdown() {
        server.shutdown();
    }

    /** Waits after {@link #shutdown} until all connections are closed, and returns whether they are. */
    public boolean awaitTermination(Duration timeout) throws InterruptedException {
        return server.awaitTermination(timeout.toNanos(), NANOSECONDS);
    }

    /** Returns the memory of the requests that are still arriving. */
    long incomingBytes() {
        return connections.incoming().bytes();
    }

    /** Closes all connections, and ends the threads. */
    @Override
    public synchronized void close() {
        if (worker.isShutdown()) {
            return;
        }
        server.shutdownNow();
        eventLoop().execute(connections::abortAll);
        SocketTransport.INSTANCE.release(eventLoops, Transport.RELEASE_MILLIS);
        worker.shutdownNow();
    }

    /** What all connections of the port share. */
    record Negotiator(
            Connections connections, JsonApi json, @Nullable NodeTls tls, UnaryOperator<Caller> policy)
            implements InternalProtocolNegotiator.ProtocolNegotiator {

        @Override
        public AsciiString scheme() {
            return AsciiString.of(tls == null ? "http" : "https");
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new ProtocolDetector(this, grpc);
        }

        @Override
        public void close() {}
    }
}
