package io.dsfm.ratis.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Connects clients and nodes, over sockets or within one process.
 *
 * <p>Threading: thread-safe.
 */
public interface Transport {

    /** How long idle event loops may take to shut down. */
    long RELEASE_MILLIS = 500;

    /** Creates event loops on daemon threads with the given name. */
    EventLoopGroup eventLoops(int threads, String name);

    /**
     * Releases event loops that the caller no longer uses. Unless they are shared, shuts them down and waits.
     *
     * @param millis the maximum wait for running tasks
     */
    default void release(EventLoopGroup eventLoops, long millis) {
        giveBack(eventLoops, millis).awaitUninterruptibly(millis);
    }

    /**
     * Like {@link #release}, but does not block, so an event loop may call it. For shared loops the future is already
     * complete.
     */
    default Future<?> giveBack(EventLoopGroup eventLoops, long millis) {
        return eventLoops.shutdownGracefully(0, millis, TimeUnit.MILLISECONDS);
    }

    /** Returns a server bootstrap on the given event loops. The caller adds the child handler. */
    ServerBootstrap listening(EventLoopGroup eventLoops);

    /**
     * Starts listening.
     *
     * @param onConnection called for each new connection, on its event loop
     * @param forWhom who is expected to connect, for the error message
     * @throws UncheckedIOException if the address cannot be bound; the event loops are then released
     */
    default Channel listen(
            EventLoopGroup eventLoops, SocketAddress address, Consumer<Channel> onConnection, String forWhom) {
        ChannelFuture bound = listening(eventLoops)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        onConnection.accept(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (bound.isSuccess()) {
            return bound.channel();
        }
        release(eventLoops, RELEASE_MILLIS);
        Throwable cause = bound.cause();
        throw new UncheckedIOException(
                "cannot listen for " + forWhom + ": address=" + address + ", reason=" + cause.getMessage(),
                cause instanceof IOException io ? io : new IOException(cause));
    }

    /** Returns a client bootstrap with the given connect timeout. The caller adds the handler. */
    Bootstrap connecting(EventLoop eventLoop, int timeoutMillis);

    /**
     * Like {@link #connecting(EventLoop, int)}, for a transport whose kind of channel depends on the address. The caller
     * must connect to {@code remote}.
     */
    default Bootstrap connecting(EventLoop eventLoop, int timeoutMillis, SocketAddress remote) {
        return connecting(eventLoop, timeoutMillis);
    }

    /** Returns the address to connect to. The host is resolved again for each connection. */
    SocketAddress address(String host, int port);

    /** Returns the address to bind. The host is resolved immediately. */
    SocketAddress listenAddress(String host, int port);

    /** Whether addresses are real sockets, which another process could be using. */
    boolean usesSockets();
}
