package io.dsfm.ratis.api.transport;

import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.Methods;
import io.dsfm.ratis.node.api.ApiHost;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.ratis.wire.Transport;
import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The API port's listening socket, with its connections and threads. */
public final class Listener implements AutoCloseable {

    /** The transport attribute that identifies the caller of a gRPC call. */
    public static final Attributes.Key<Caller> CALLER = Attributes.Key.create("dsfm-caller");

    private final Server server;
    private final EventLoopGroup eventLoops;

    private Listener(Server server, EventLoopGroup eventLoops) {
        this.server = server;
        this.eventLoops = eventLoops;
    }

    /** Starts listening. */
    public static Listener start(
            ApiHost host, Methods methods, Admission admission, Consumer<ServerBuilder<?>> services)
            throws IOException {
        SocketTransport sockets = SocketTransport.INSTANCE;
        EventLoopGroup eventLoops = sockets.eventLoops(1, "dsfm-api");
        NettyServerBuilder builder = NettyServerBuilder.forAddress(sockets.listenAddress(
                        host.api().address().host(), host.api().address().port()))
                .channelType(sockets.serverChannel())
                .bossEventLoopGroup(eventLoops)
                .workerEventLoopGroup(eventLoops)
                .directExecutor()
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        return attributes.toBuilder()
                                .set(CALLER, Caller.ANYBODY)
                                .build();
                    }
                });
        services.accept(builder);
        return new Listener(builder.build().start(), eventLoops);
    }

    /** Returns the port that is bound. */
    public int port() {
        return server.getPort();
    }

    /** Returns an event loop that serves connections. Work that runs on it needs no hand-off between threads. */
    public EventLoop eventLoop() {
        return eventLoops.next();
    }

    /** Stops accepting connections, and closes each open one once its calls have been answered. Does not block. */
    public void shutdown() {
        server.shutdown();
    }

    /** Waits after {@link #shutdown} until all connections are closed, and returns whether they are. */
    public boolean awaitTermination(Duration timeout) throws InterruptedException {
        return server.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        server.shutdownNow();
        SocketTransport.INSTANCE.release(eventLoops, Transport.RELEASE_MILLIS);
    }
}
