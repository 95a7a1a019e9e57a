package io.dsfm.ratis.api.transport;

import io.dsfm.ratis.api.call.CallReporter;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.api.http.RequestHead;
import io.dsfm.ratis.api.json.JsonApi;
import io.dsfm.ratis.api.json.JsonCall;
import io.dsfm.ratis.api.json.Response;
import io.dsfm.ratis.tls.Caller;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Routes the streams of an HTTP/2 connection. It sits between Netty's frame decoder and grpc-java's frame listener, and
 * tracks each stream until its request has ended:
 *
 * <ul>
 *   <li>{@link GrpcStream}: collected and checked, and only then replayed to grpc-java, which therefore never holds an
 *       incomplete request.
 *   <li>{@link ReflectionStream}: passed through, up to a total size and age.
 *   <li>{@link JsonStream}: collected and given to the JSON API. grpc-java never sees it.
 *   <li>{@link RefusedStream}: already answered; the rest of its request is discarded.
 * </ul>
 *
 * <p>The number of streams is not limited by a setting, because clients would silently queue their calls behind it.
 * Each stream counts against a budget instead: of incoming bytes, then of calls, then of unsent bytes.
 *
 * <p>Threading: the channel's event loop.
 */
final class Http2Router extends Http2FrameListenerDecorator {

    /** This many incomplete requests need no budget for their headers, so other clients cannot starve this one. */
    private static final int FREE_STREAMS = 8;

    /** An estimate of the objects of a stream, and of each of its headers. */
    private static final int STREAM_OVERHEAD_BYTES = 512;

    private static final int HEADER_OVERHEAD_BYTES = 32;
    private static final int REFUSED_STREAMS_MAX = 128;
    private static final int REFLECTION_BYTES_MAX = 256 << 10;
    private static final long NOTICEABLE_NANOS = Duration.ofMillis(1).toNanos();

    private final ChannelHandlerContext context;
    private final Http2ConnectionHandler http2;
    private final Connection connection;
    private final Limits limits;
    private final JsonApi json;
    private final Caller caller;

    /** The streams whose request has not ended, by id. */
    private final Map<Integer, Incoming> streams = new HashMap<>();

    private int lastId;

    Http2Router(ChannelPipeline pipeline, Http2ConnectionHandler http2, JsonApi json, Caller caller) {
        super(http2.decoder().frameListener());
        this.context = pipeline.context(http2);
        this.http2 = http2;
        this.connection = pipeline.get(Connection.class);
        this.limits = connection.limits();
        this.json = json;
        this.caller = caller;
    }

    /** Takes over the frames of grpc-java's handler. */
    void install() {
        http2.decoder().frameListener(this);
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                if (streams.get(stream.id()) instanceof CallStream call && !call.isHandedOn) {
                    call.reporter.onAbandoned();
                }
                forget(stream.id());
            }
        });
        context.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext from, Object command, ChannelPromise promise) {
                ChannelPromise written = promise.unvoid();
                if (command instanceof ByteBufHolder message) { // part of a gRPC response
                    connection.countUnsent(message.content().capacity(), written);
                }
                from.write(command, written);
            }
        });
        connection.onHttp2(this::onTick);
    }

    /** The decoder calls only this overload. */
    @Override
    public void onHeadersRead(
            ChannelHandlerContext unused,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean isEnd)
            throws Http2Exception {
        if (id > lastId) { // otherwise these are trailers
            lastId = id;
            begin(id, headers);
        }
        if (isEnd) {
            onDataRead(context, id, Unpooled.EMPTY_BUFFER, 0, true);
        }
    }

    /** Returns how many bytes go back to the flow-control window now. */
    @Override
    public int onDataRead(ChannelHandlerContext unused, int id, ByteBuf data, int padding, boolean isEnd)
            throws Http2Exception {
        int sizeBytes = data.readableBytes();
        Incoming stream = streams.get(id);
        if (stream == null) {
            return sizeBytes + padding;
        }
        try {
            stream.onData(data, isEnd);
            return stream instanceof ForGrpc ? padding : sizeBytes + padding; // grpc-java returns what it reads
        } catch (Refusal e) {
            stream.refuse(e);
            return sizeBytes + padding;
        } finally {
            if (isEnd) {
                forget(id);
            }
        }
    }

    private void begin(int id, Http2Headers headers) throws Http2Exception {
        RequestHead head = new RequestHead(
                Objects.toString(headers.method(), ""),
                Objects.toString(headers.path(), ""),
                name -> values(headers, name),
                context.channel());
        Incoming stream;
        if (!GrpcRequests.isGrpc(head)) {
            stream = new JsonStream(id, head);
        } else if (GrpcRequests.isReflection(head)) {
            stream = new ReflectionStream(id, head, headers);
        } else {
            stream = new GrpcStream(id, head, headers);
        }
        streams.put(id, stream);
        try {
            connection.requireSlot();
            if (streams.size() > FREE_STREAMS) {
                stream.body.reserve(sizeBytes(headers));
            }
            stream.onHead();
        } catch (Refusal e) {
            stream.refuse(e);
            if (!connection.hasSlot()) {
                context.channel().close(); // graceful: GOAWAY follows the refusal
            }
        }
    }

    private static List<String> values(Http2Headers headers, String name) {
        List<CharSequence> values = headers.getAll(AsciiString.of(name)); // grpc-java's headers accept no String
        return values.isEmpty()
                ? List.of()
                : values.stream().map(CharSequence::toString).toList();
    }

    private static int sizeBytes(Http2Headers headers) {
        int bytes = STREAM_OVERHEAD_BYTES;
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            bytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
        }
        return bytes;
    }

    private void forget(int id) {
        Incoming stream = streams.remove(id);
        if (stream != null) {
            stream.body.close();
        }
    }

    private void onTick(long now) {
        if (streams.isEmpty()) {
            return;
        }
        for (Incoming stream : List.copyOf(streams.values())) {
            try {
                stream.checkTime(now - stream.startNanos);
            } catch (Refusal e) {
                stream.refuse(e);
            }
        }
        context.channel().flush();
    }

    /** A stream whose request has not ended. */
    private abstract class Incoming {

        final int id;
        final long startNanos = System.nanoTime();
        final IncomingBody body = connection.newBody();

        Incoming(int id) {
            this.id = id;
        }

        void onHead() throws Refusal, Http2Exception {}

        abstract void onData(ByteBuf data, boolean isEnd) throws Refusal, Http2Exception;

        abstract void refuse(Refusal refusal);

        void checkTime(long ageNanos) throws Refusal {
            if (ageNanos >= limits.request().toNanos()) {
                throw IncomingBody.tooSlow(limits.request());
            }
        }

        /** Some clients ignore a response that is followed by a reset, so the request may normally run to its end. */
        final void discardRest(ChannelFuture answered) {
            forget(id);
            if (streams.size() < REFUSED_STREAMS_MAX) {
                if (http2.connection().stream(id) != null) {
                    streams.put(id, new RefusedStream(id));
                }
            } else if (answered.isDone()) {
                reset(Http2Error.NO_ERROR);
            } else {
                answered.addListener(done -> context.executor().execute(() -> {
                    reset(Http2Error.NO_ERROR);
                    context.channel().flush();
                }));
            }
        }

        final void reset(Http2Error error) {
            forget(id);
            if (http2.connection().stream(id) != null) {
                http2.resetStream(context, id, error.code(), context.newPromise());
            }
        }
    }

    /** A stream whose call has not been answered. */
    private abstract class CallStream extends Incoming {

        final RequestHead head;
        final CallReporter reporter;
        /** Whether grpc-java or the JSON API has the call, and reports its end. */
        boolean isHandedOn;

        CallStream(int id, RequestHead head, Tracing.Protocol protocol) {
            super(id);
            this.head = head;
            this.reporter = new CallReporter(json.methods(), protocol, head.rpcName(), head.headers());
        }
    }

    /** A stream that grpc-java will answer. */
    private abstract class ForGrpc extends CallStream {

        final Http2Headers headers;

        ForGrpc(int id, RequestHead head, Http2Headers headers) {
            super(id, head, Tracing.Protocol.GRPC);
            this.headers = headers;
        }

        @Override
        void refuse(Refusal refusal) {
            reporter.onAnswered(refusal.answer());
            ChannelFuture written = http2.encoder()
                    .writeHeaders(context, id, GrpcRequests.trailers(refusal), 0, true, context.newPromise());
            connection.countUnsent(STREAM_OVERHEAD_BYTES, written);
            discardRest(written);
        }

        final void replayHeaders() throws Http2Exception {
            isHandedOn = true;
            listener.onHeadersRead(context, id, headers, 0, Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT, false, 0, false);
        }
    }

    private final class GrpcStream extends ForGrpc {

        private boolean isGzip;
        private long timeoutNanos;

        GrpcStream(int id, RequestHead head, Http2Headers headers) {
            super(id, head, headers);
        }

        @Override
        void onHead() throws Refusal {
            head.requireNoWebPage();
            isGzip = GrpcRequests.isGzip(head);
            timeoutNanos = GrpcRequests.timeoutNanos(head);
        }

        @Override
        void onData(ByteBuf data, boolean isEnd) throws Refusal, Http2Exception {
            body.append(data, isEnd);
            GrpcRequests.checkPart(body, limits.message());
            if (!isEnd) {
                return;
            }
            byte[] request = GrpcRequests.take(body, limits.message(), isGzip);
            long ageNanos = System.nanoTime() - startNanos;
            requireTimeLeft(ageNanos);
            String left = ageNanos < NOTICEABLE_NANOS ? null : GrpcRequests.formatTimeout(timeoutNanos - ageNanos);
            if (left != null) { // grpc-java starts its clock now
                headers.set(AsciiString.of(GrpcRequests.TIMEOUT_HEADER), AsciiString.of(left));
            }
            replayHeaders();
            listener.onDataRead(context, id, Unpooled.wrappedBuffer(request), 0, true);
        }

        @Override
        void checkTime(long ageNanos) throws Refusal {
            requireTimeLeft(ageNanos);
            super.checkTime(ageNanos);
        }

        private void requireTimeLeft(long ageNanos) throws Refusal {
            if (ageNanos >= timeoutNanos) {
                throw new Refusal(Status.Code.DEADLINE_EXCEEDED, "the deadline passed before the call was forwarded");
            }
        }
    }

    private final class ReflectionStream extends ForGrpc {

        private int sizeBytes;

        ReflectionStream(int id, RequestHead head, Http2Headers headers) {
            super(id, head, headers);
        }

        @Override
        void onHead() throws Refusal, Http2Exception {
            head.requireNoWebPage();
            replayHeaders();
        }

        @Override
        void onData(ByteBuf data, boolean isEnd) throws Refusal, Http2Exception {
            sizeBytes += data.readableBytes();
            if (sizeBytes > REFLECTION_BYTES_MAX) {
                throw new Refusal(Status.Code.RESOURCE_EXHAUSTED, "too many reflection requests on one stream");
            }
            body.reserve(data.readableBytes());
            // A copy, because grpc-java would otherwise keep the whole read buffer alive.
            listener.onDataRead(context, id, Unpooled.copiedBuffer(data), 0, isEnd);
        }

        @Override
        void checkTime(long ageNanos) throws Refusal {
            if (ageNanos >= limits.idle().toNanos()) {
                throw IncomingBody.tooSlow(limits.idle());
            }
        }

        /** Once grpc-java owns the response, a reset is the only way to end it. Clients then open another stream. */
        @Override
        void refuse(Refusal refusal) {
            if (!isHandedOn) {
                super.refuse(refusal);
                return;
            }
            try {
                listener.onRstStreamRead(context, id, Http2Error.CANCEL.code());
            } catch (Http2Exception e) {
                http2.onError(context, false, e);
            }
            boolean isTooMuch = refusal.answer().code() == Status.Code.RESOURCE_EXHAUSTED;
            reset(isTooMuch ? Http2Error.ENHANCE_YOUR_CALM : Http2Error.CANCEL);
        }
    }

    private final class JsonStream extends CallStream {

        private @Nullable JsonCall call;

        JsonStream(int id, RequestHead head) {
            super(id, head, Tracing.Protocol.CONNECT);
        }

        @Override
        void onHead() throws Refusal {
            call = json.begin(head, caller, reporter);
            if ("100-continue".equalsIgnoreCase(head.header("expect"))) {
                Http2Headers proceed = new DefaultHttp2Headers().status("100");
                http2.encoder().writeHeaders(context, id, proceed, 0, false, context.newPromise());
            }
        }

        @Override
        void onData(ByteBuf data, boolean isEnd) throws Refusal {
            JsonCall accepted = Objects.requireNonNull(call);
            accepted.size().require((long) body.length() + data.readableBytes());
            body.append(data, isEnd);
            if (isEnd) {
                isHandedOn = true;
                accepted.run(body.take(), context.executor(), response -> {
                    respond(response);
                    context.channel().flush();
                });
            }
        }

        @Override
        void checkTime(long ageNanos) throws Refusal {
            Objects.requireNonNull(call).requireTimeLeft();
            super.checkTime(ageNanos);
        }

        @Override
        void refuse(Refusal refusal) {
            discardRest(respond(json.refuse(refusal, reporter)));
        }

        private ChannelFuture respond(Response response) {
            Http2Stream stream = http2.connection().stream(id);
            if (stream == null || stream.isResetSent()) {
                return context.newSucceededFuture(); // the caller has gone
            }
            Http2Headers headers = new DefaultHttp2Headers().status(Integer.toString(response.status()));
            response.headers().forEach(headers::set);
            headers.setInt("content-length", response.body().length);
            boolean hasBody = !head.method().equals("HEAD");
            ChannelFuture written =
                    http2.encoder().writeHeaders(context, id, headers, 0, !hasBody, context.newPromise());
            if (hasBody) {
                ByteBuf bytes = Unpooled.wrappedBuffer(response.body());
                written = http2.encoder().writeData(context, id, bytes, 0, true, context.newPromise());
            }
            connection.countUnsent(STREAM_OVERHEAD_BYTES + response.body().length, written);
            return written;
        }
    }

    private final class RefusedStream extends Incoming {

        RefusedStream(int id) {
            super(id);
        }

        @Override
        void onData(ByteBuf data, boolean isEnd) {}

        @Override
        void refuse(Refusal refusal) {
            reset(Http2Error.NO_ERROR);
        }
    }
}
