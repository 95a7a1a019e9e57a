package io.dsfm.ratis.api.transport;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.dsfm.ratis.api.call.CallReporter;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.api.http.RequestHead;
import io.dsfm.ratis.api.json.JsonApi;
import io.dsfm.ratis.api.json.JsonCall;
import io.dsfm.ratis.api.json.Response;
import io.dsfm.ratis.tls.Caller;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the JSON API on an HTTP/1.1 connection, one exchange at a time. An exchange ends when its request has been
 * read and its response written. That is in either order, because a refusal does not wait for the body.
 *
 * <p>Threading: the channel's event loop.
 */
final class Http1Handler extends ChannelDuplexHandler {

    private static final Logger LOG = LoggerFactory.getLogger(Http1Handler.class);

    /** Skipping a refused body up to this size is cheaper than a new connection. */
    private static final int SKIPPED_BYTES_MAX = 64 << 10;

    private final Connection connection;
    private final Http1Decoder decoder;
    private final JsonApi json;
    private final Caller caller;

    private @Nullable Exchange exchange;
    private long idleNanos = System.nanoTime();
    private boolean isShuttingDown;
    private boolean isGraceOver;
    private boolean isInputEnded;

    Http1Handler(Connection connection, Http1Decoder decoder, JsonApi json, Caller caller) {
        this.connection = connection;
        this.decoder = decoder;
        this.json = json;
        this.caller = caller;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        connection.onHttp1(now -> onTick(context, now));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (message instanceof HttpRequest request) {
                exchange = new Exchange(context, request);
            }
            if (exchange != null) {
                exchange.onRead((HttpObject) message);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            isInputEnded = true;
            closeIfFinished(context);
        }
    }

    /**
     * The server's graceful shutdown: the next response is the last, and says so. HTTP/1.1 has no GOAWAY, so a
     * connection between two calls stays open briefly. A request that crossed the close would have an unknown outcome.
     */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        isShuttingDown = true;
        context.channel().closeFuture().addListener(closed -> promise.trySuccess());
        Runnable endGrace = () -> {
            isGraceOver = true;
            closeIfFinished(context);
        };
        Future<?> grace = context.executor()
                .schedule(endGrace, connection.limits().shutdownGrace().toNanos(), NANOSECONDS);
        context.channel().closeFuture().addListener(closed -> grace.cancel(false));
    }

    /** The only message that grpc-java writes to a connection without streams is its command to close by force. */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        connection.abort();
        promise.trySuccess();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (exchange != null) {
            exchange.body.close();
            if (exchange.call != null) {
                exchange.reporter.onAbandoned();
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("API connection failed: remote={}", connection.remote(), cause);
        connection.abort();
    }

    private void onTick(ChannelHandlerContext context, long now) {
        Limits limits = connection.limits();
        boolean isSlow = decoder.hasStarted()
                && now - decoder.startedNanos() >= limits.request().toNanos();
        boolean isIdle = !decoder.hasStarted()
                && (exchange == null || exchange.isAnswered)
                && now - idleNanos >= limits.idle().toNanos();
        if (exchange != null && exchange.call != null) {
            exchange.checkTime(exchange.call, isSlow);
        } else if (isSlow || isIdle) {
            context.close();
        }
    }

    private void closeIfFinished(ChannelHandlerContext context) {
        if (exchange == null) {
            if (isInputEnded || (isGraceOver && !decoder.hasStarted())) {
                context.close();
            }
        } else if (isInputEnded && !exchange.isRead) {
            exchange.onTruncated();
        }
    }

    private void next(ChannelHandlerContext context) {
        exchange = null;
        try {
            decoder.resume(context.pipeline().context(decoder));
        } catch (Exception e) {
            exceptionCaught(context, e);
        }
        connection.pauseReading(exchange != null && exchange.isRead && decoder.hasWaitingBytes());
        closeIfFinished(context);
    }

    /** One request and its response. */
    private final class Exchange {

        private final ChannelHandlerContext context;
        private final HttpRequest request;
        private final RequestHead head;
        private final CallReporter reporter;
        private final IncomingBody body = connection.newBody();

        /** The call whose body is arriving; null before it is accepted, and once it is refused or runs. */
        private @Nullable JsonCall call;

        private boolean isLast;
        private boolean isRead;
        private boolean isAnswered;
        private boolean isWritten;

        Exchange(ChannelHandlerContext context, HttpRequest request) {
            this.context = context;
            this.request = request;
            this.head = new RequestHead(
                    request.method().name(), request.uri(), request.headers()::getAll, context.channel());
            this.reporter = new CallReporter(json.methods(), Tracing.Protocol.CONNECT, head.rpcName(), head.headers());
            this.isLast = !HttpUtil.isKeepAlive(request);
        }

        void onRead(HttpObject part) {
            try {
                if (part.decoderResult().isFailure()) {
                    onMalformed(part.decoderResult().cause());
                } else if (part instanceof HttpContent content) {
                    onContent(content);
                } else {
                    onHead();
                }
            } catch (Refusal e) {
                refuse(e);
            }
        }

        private void onHead() throws Refusal {
            connection.requireSlot();
            try {
                call = json.begin(head, caller, reporter);
            } catch (Refusal e) {
                boolean isSkippable = head.contentLength() <= SKIPPED_BYTES_MAX
                        && !HttpUtil.isTransferEncodingChunked(request)
                        && !HttpUtil.is100ContinueExpected(request);
                isLast |= !isSkippable;
                respond(json.refuse(e, reporter));
                return;
            }
            if (HttpUtil.is100ContinueExpected(request)) {
                context.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
        }

        private void onContent(HttpContent content) throws Refusal {
            boolean isEnd = content instanceof LastHttpContent;
            JsonCall accepted = call;
            if (accepted != null) {
                accepted.size().require((long) body.length() + content.content().readableBytes());
                body.append(content.content(), isEnd);
            }
            if (isEnd) {
                isRead = true;
                decoder.pause();
                call = null;
                if (accepted != null) {
                    accepted.run(body.take(), context.executor(), this::respond);
                } else {
                    endIfComplete();
                }
            }
        }

        private void onMalformed(Throwable cause) throws Refusal {
            if (isAnswered) {
                context.close();
            } else if (cause instanceof TooLongFrameException) {
                Refusal refusal = Refusal.tooLarge(
                        "the URL or the headers are too large, accepted: a URL of 4 KiB and headers of "
                                + (Limits.HEADER_BYTES >> 10) + " KiB");
                throw refusal.withHttpStatus(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE.code());
            } else {
                throw Refusal.invalid("malformed HTTP request: " + Refusal.quote(String.valueOf(cause.getMessage())));
            }
        }

        void onTruncated() {
            if (!isAnswered) {
                refuse(Refusal.invalid("the request ended before its body did"));
            } else if (isWritten) {
                context.close();
            } else {
                isLast = true;
            }
        }

        void checkTime(JsonCall arriving, boolean isSlow) {
            try {
                arriving.requireTimeLeft();
                if (isSlow) {
                    throw IncomingBody.tooSlow(connection.limits().request());
                }
            } catch (Refusal e) {
                refuse(e);
            }
        }

        /** Answers without reading the rest of the request, so the connection cannot be used again. */
        private void refuse(Refusal refusal) {
            isLast = true;
            respond(json.refuse(refusal, reporter));
        }

        private void respond(Response response) {
            call = null;
            body.close();
            isAnswered = true;
            isLast |= isShuttingDown;
            idleNanos = System.nanoTime();
            FullHttpResponse message = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.valueOf(response.status()),
                    request.method().equals(HttpMethod.HEAD)
                            ? Unpooled.EMPTY_BUFFER
                            : Unpooled.wrappedBuffer(response.body()));
            response.headers().forEach(message.headers()::set);
            message.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, response.body().length);
            if (isLast || !request.protocolVersion().isKeepAliveDefault()) {
                message.headers()
                        .set(HttpHeaderNames.CONNECTION, isLast ? HttpHeaderValues.CLOSE : HttpHeaderValues.KEEP_ALIVE);
            }
            ChannelFuture written = context.writeAndFlush(message);
            connection.countUnsent(response.body().length, written);
            written.addListener(done -> {
                isWritten = true;
                isLast |= !done.isSuccess();
                if (isLast) {
                    decoder.pause();
                    context.close();
                } else {
                    endIfComplete();
                }
            });
        }

        private void endIfComplete() {
            if (!isRead || !isWritten || isLast) {
                return;
            }
            if (decoder.hasWaitingBytes()) {
                context.executor().execute(() -> next(context)); // the decoder may be on the stack
            } else {
                next(context);
            }
        }
    }
}
