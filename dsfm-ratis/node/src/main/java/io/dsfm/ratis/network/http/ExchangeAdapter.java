package io.dsfm.ratis.network.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of one HTTP connection, in order.
 *
 * <p>Threading: the HTTP thread.
 */
final class ExchangeAdapter extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(ExchangeAdapter.class);

    private static final long LINGER_MILLIS = 1_000;
    private static final String EVENTS = "text/event-stream";
    /** All routes are read-only, so requests need no body. */
    private static final int BODY_BYTES_MAX = 8 << 10;
    /** The limit on pipelined requests. */
    private static final int WAITING_MAX = 16;

    private final HttpSite site;
    private final HttpConnections connections;
    private final ArrayDeque<HttpRequest> waiting = new ArrayDeque<>();
    private @Nullable HttpRequest arriving;

    private int bodyBytes;
    private boolean isAnswering;
    /** Set once further input is ignored. */
    private boolean isClosing;

    private @Nullable Listener listener;

    ExchangeAdapter(HttpSite site, HttpConnections connections) {
        this.site = site;
        this.connections = connections;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!connections.tryAdd(context.channel())) {
            context.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connections.onClosed(context.channel());
        isClosing = true;
        waiting.clear();
        if (listener != null) {
            listener.feed.unsubscribe(listener);

            listener = null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("closing HTTP connection: remote={}", context.channel().remoteAddress(), cause);
        context.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (!isClosing && message instanceof HttpObject part) {
                onPart(context, part);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void onPart(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            refuse(context, malformed(part.decoderResult()));
            return;
        }
        if (part instanceof HttpRequest request) {
            arriving = request;
            bodyBytes = 0;
        }
        if (part instanceof HttpContent content) {
            bodyBytes += content.content().readableBytes();
            if (bodyBytes > BODY_BYTES_MAX || waiting.size() >= WAITING_MAX) {
                refuse(
                        context,
                        HttpReply.text(413, "this port is read-only: send one request at a time, without a body"));
                return;
            }
        }
        if (part instanceof LastHttpContent && arriving != null) {
            waiting.add(arriving);
            arriving = null;
            answerNext(context);
        }
    }

    private static HttpReply malformed(DecoderResult result) {
        Throwable cause = result.cause();
        if (cause instanceof TooLongHttpLineException) {
            return HttpReply.text(414, "URI too long");
        }
        return cause instanceof TooLongHttpHeaderException
                ? HttpReply.text(431, "headers too long")
                : HttpReply.text(400, "malformed HTTP request");
    }

    /** Responds and closes the connection, because the start of the next request can no longer be found. */
    private void refuse(ChannelHandlerContext context, HttpReply answer) {
        isClosing = true;
        waiting.clear();
        FullHttpResponse response = response(answer);
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        context.pipeline().remove(HttpServerKeepAliveHandler.class); // it would close too early
        context.writeAndFlush(response).addListener(done -> linger(context));
    }

    /** Closes after the peer does, or after a delay. Closing with unread input would discard the response. */
    private static void linger(ChannelHandlerContext context) {
        if (context.channel() instanceof DuplexChannel duplex
                && context.pipeline().get(SslHandler.class) == null) {
            duplex.shutdownOutput();
            context.executor().schedule(() -> context.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            context.close();
        }
    }

    private void answerNext(ChannelHandlerContext context) {
        if (isAnswering || isClosing) {
            return;
        }
        HttpRequest request = waiting.poll();
        if (request == null) {
            connections.onIdle(context.channel());
            return;
        }
        isAnswering = true;
        connections.onBusy(context.channel());
        String path = path(request.uri());
        EventFeed feed = site.feeds().get(path);
        if (feed != null && request.method().equals(HttpMethod.GET)) {
            listen(context, request, feed);
            return;
        }
        HttpPage page = site.pages().get(path);
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            answer(context, notAllowed(request.method()));
        } else if (page == null) {
            answer(context, feed == null ? notFound(path) : new HttpReply(200, EVENTS, new byte[0]));
        } else {
            get(context, page, request.headers().get(HttpHeaderNames.ACCEPT, ""));
        }
    }

    private void get(ChannelHandlerContext context, HttpPage page, String accept) {
        try {
            page.get(accept).whenComplete((answer, failure) -> {
                if (context.executor().inEventLoop()) {
                    onAnswer(context, answer, failure);
                } else {
                    context.executor().execute(() -> onAnswer(context, answer, failure));
                }
            });
        } catch (RuntimeException e) {
            onAnswer(context, null, e);
        }
    }

    private void onAnswer(ChannelHandlerContext context, @Nullable HttpReply answer, @Nullable Throwable failure) {
        if (answer == null) {
            LOG.warn("HTTP request failed", failure);
        }
        answer(context, answer == null ? HttpReply.text(500, "internal error; see the node's log") : answer);
    }

    private void answer(ChannelHandlerContext context, HttpReply answer) {
        context.writeAndFlush(response(answer));
        isAnswering = false;
        answerNext(context);
    }

    private static FullHttpResponse response(HttpReply answer) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(answer.status()),
                Unpooled.wrappedBuffer(answer.body()));
        HttpHeaders headers = response.headers();
        headers.set(HttpHeaderNames.CONTENT_TYPE, answer.contentType());
        headers.setInt(HttpHeaderNames.CONTENT_LENGTH, answer.body().length);
        answer.headers().forEach(headers::set);
        addCommon(headers);
        return response;
    }

    private static void addCommon(HttpHeaders headers) {
        headers.set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_CACHE);
        headers.set("X-Content-Type-Options", "nosniff");
    }

    private HttpReply notFound(String path) {
        Set<String> paths = new TreeSet<>(site.pages().keySet());
        paths.addAll(site.feeds().keySet());
        return HttpReply.text(404, "not found: " + path + "; available: " + String.join(" ", paths));
    }

    private static HttpReply notAllowed(HttpMethod method) {
        HttpReply text = HttpReply.text(405, "method not allowed: found " + method + ", accepted: GET and HEAD");
        return new HttpReply(text.status(), text.contentType(), text.body(), Map.of("Allow", "GET, HEAD"));
    }

    /** Extracts the path from a request target, which may include a query and, from a proxy, a host. */
    private static String path(String target) {
        try {
            String path = target.startsWith("/")
                    ? URI.create("http://h" + target).getPath()
                    : URI.create(target).getPath();
            return path == null || path.isEmpty() ? "/" : path;
        } catch (IllegalArgumentException e) {
            return target;
        }
    }

    private void listen(ChannelHandlerContext context, HttpRequest request, EventFeed feed) {
        String host = request.headers().get(HttpHeaderNames.HOST, "");
        if (isLoopback(context) && !host.isEmpty() && !site.isOwnHost().test(host)) {
            answer(
                    context,
                    HttpReply.text(
                            421,
                            "unknown host name: found Host " + host
                                    + ", accepted: localhost, an IP address or the host of a member's http-address"));
            return;
        }
        String origin = request.headers().get(HttpHeaderNames.ORIGIN, "");
        boolean mayListen = site.mayListen().test(origin);
        if (!connections.tryListen(context.channel())) {
            answer(context, HttpReply.text(503, "too many event subscribers: limit=" + HttpConnections.LISTENERS_MAX));
            return;
        }
        listener = new Listener(context, feed);
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, EVENTS);
        addCommon(response.headers());
        if (mayListen) {
            response.headers().set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
            // Browsers need this header to send a client certificate, which the group may require.
            response.headers().set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
            response.headers().set(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
        }
        HttpUtil.setTransferEncodingChunked(response, request.protocolVersion().equals(HttpVersion.HTTP_1_1));
        context.writeAndFlush(response);
        context.pipeline().remove(ReadTimeoutHandler.class); // subscribers send nothing
        feed.subscribe(listener);
    }

    private static boolean isLoopback(ChannelHandlerContext context) {
        return context.channel().remoteAddress() instanceof InetSocketAddress remote
                && remote.getAddress().isLoopbackAddress();
    }

    private record Listener(ChannelHandlerContext context, EventFeed feed) implements Consumer<byte[]> {

        @Override
        public void accept(byte[] event) {
            if (context.channel().isWritable()) {
                context.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(event)));
            }
        }
    }
}
