package io.dsfm.ratis.network.http;

import io.dsfm.ratis.support.thread.NodeThreads;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.SocketTransport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.handler.timeout.WriteTimeoutHandler;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves an {@link HttpSite} over HTTP/1.1, with optional TLS.
 *
 * <p>Threading: any thread may call any method. One dedicated thread serves all requests; client and peer traffic does
 * not depend on it.
 *
 * <p>Failure: a client that sends malformed or oversized requests, or stops reading, is disconnected. At the connection
 * limit, the longest idle connection is evicted.
 */
public final class HttpPort implements AutoCloseable {

    private static final int LINE_BYTES_MAX = 4 << 10;
    /** Generous, because browsers send a host's cookies to all of its ports. */
    private static final int HEADER_BYTES_MAX = 32 << 10;

    private static final Duration HANDSHAKE = Duration.ofSeconds(5);
    /** Longer than a scrape interval, so that Prometheus can reuse its connection. */
    private static final int IDLE_SECONDS = 150;

    private static final int WRITE_SECONDS = 10;
    private static final long CLOSE_MILLIS = 500;

    private final HttpSite site;
    private final @Nullable NodeTls tls;
    private final EventLoopGroup eventLoop = SocketTransport.INSTANCE.eventLoops(1, NodeThreads.name("dsfm-http"));
    private final HttpConnections connections = new HttpConnections();
    private final Channel server;

    /**
     * Starts listening.
     *
     * @param bind the address; port 0 picks a free port
     * @param tls null for plaintext
     * @throws UncheckedIOException if the address cannot be bound
     */
    public HttpPort(InetSocketAddress bind, HttpSite site, @Nullable NodeTls tls) {
        this.site = site;
        this.tls = tls;
        server = SocketTransport.INSTANCE.listen(eventLoop, bind, this::onConnection, "browsers");
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    /** Closes all connections, in bounded time. */
    @Override
    public void close() {
        server.close().awaitUninterruptibly(CLOSE_MILLIS);
        eventLoop.submit(connections::closeAll).awaitUninterruptibly(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        SocketTransport.INSTANCE.release(eventLoop, CLOSE_MILLIS);
    }

    private void onConnection(Channel channel) {
        if (tls != null) {
            tls.acceptingBrowser(channel, HANDSHAKE, HttpPort::needsTls);
        }
        HttpDecoderConfig limits =
                new HttpDecoderConfig().setMaxInitialLineLength(LINE_BYTES_MAX).setMaxHeaderSize(HEADER_BYTES_MAX);
        channel.pipeline()
                .addLast(new ReadTimeoutHandler(IDLE_SECONDS))
                .addLast(new WriteTimeoutHandler(WRITE_SECONDS))
                .addLast(new HttpServerCodec(limits))
                .addLast(new HttpServerKeepAliveHandler())
                .addLast(new ExchangeAdapter(site, connections));
    }

    private static ByteBuf needsTls(ChannelHandlerContext context) {
        String text = "this port requires TLS: use https://\n";
        String head = "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: ";
        return ByteBufUtil.writeAscii(context.alloc(), head + text.length() + "\r\n\r\n" + text);
    }
}
