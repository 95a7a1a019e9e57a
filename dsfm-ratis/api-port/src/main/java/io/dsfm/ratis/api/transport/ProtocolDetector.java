package io.dsfm.ratis.api.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.json.Response;
import io.dsfm.ratis.tls.Caller;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.List;

/**
 * Sets up a new connection. Its first bytes, after TLS, decide between HTTP/2 and HTTP/1.1; this handler then removes
 * itself. Until then, the pipeline ends with a handler of grpc-java that holds back writes.
 *
 * <p>Threading: the channel's event loop.
 */
final class ProtocolDetector extends ByteToMessageDecoder {

    private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf();
    private static final byte TLS_HANDSHAKE = 22;

    private final Listener.Negotiator port;
    private final GrpcHttp2ConnectionHandler grpc;
    private boolean isRefused;

    ProtocolDetector(Listener.Negotiator port, GrpcHttp2ConnectionHandler grpc) {
        this.port = port;
        this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Channel channel = context.channel();
        if (port.tls() != null) {
            ChannelHandler[] handlers = port.tls()
                    .apiHandlers(
                            channel,
                            port.json().tokens() != null,
                            port.connections().limits().request(),
                            plain -> refusal("this port requires TLS: use https://, or TLS credentials in gRPC"));
            context.pipeline().addFirst(handlers);
        }
        context.pipeline().addFirst(new Connection(port.connections(), channel));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int length = Math.min(in.readableBytes(), PREFACE.readableBytes());
        byte first = in.getByte(in.readerIndex());
        if (isRefused) {
            in.skipBytes(in.readableBytes());
        } else if (!Character.isLetter(first) && !Character.isWhitespace(first)) {
            refuse(context, first == TLS_HANDSHAKE && port.tls() == null);
            in.skipBytes(in.readableBytes());
        } else if (!ByteBufUtil.equals(PREFACE, 0, in, in.readerIndex(), length)) {
            startHttp1(context.pipeline());
        } else if (length == PREFACE.readableBytes()) {
            startHttp2(context);
        }
    }

    private void refuse(ChannelHandlerContext context, boolean isTls) {
        isRefused = true;
        String hint = isTls
                ? "this port does not use TLS: use http://, or plaintext in gRPC"
                : "this port serves gRPC and JSON; commands and Java clients use the client-address";
        port.connections()
                .warn(
                        "rejected a connection with " + (isTls ? "TLS" : "an unknown protocol") + " on the API port",
                        "remote=" + context.channel().remoteAddress() + "; " + hint);
        context.writeAndFlush(refusal(hint)).addListener(ChannelFutureListener.CLOSE);
    }

    private void startHttp1(ChannelPipeline pipeline) {
        Connection connection = pipeline.get(Connection.class);
        Http1Decoder decoder = new Http1Decoder(() -> connection.pauseReading(true));
        pipeline.removeLast();
        pipeline.addLast(
                new HttpResponseEncoder(),
                decoder,
                new Http1Handler(connection, decoder, port.json(), caller(pipeline.channel())));
        pipeline.remove(this); // passes the buffered bytes on
    }

    @SuppressWarnings("deprecation") // the overload without a deprecation takes one of grpc-java's internal types
    private void startHttp2(ChannelHandlerContext context) {
        Channel channel = context.channel();
        ChannelPipeline pipeline = context.pipeline();
        Caller caller = caller(channel);
        pipeline.addAfter(context.name(), null, grpc);
        grpc.handleProtocolNegotiationCompleted(Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.localAddress())
                .set(Listener.CALLER, caller)
                .build());
        new Http2Router(pipeline, grpc, port.json(), caller).install();
        pipeline.remove(this);
    }

    private Caller caller(Channel channel) {
        return port.policy()
                .apply(port.tls() == null ? Caller.ANYBODY : port.tls().caller(channel));
    }

    /** Returns an HTTP/1.1 response for a client that speaks the wrong protocol. */
    private static ByteBuf refusal(String message) {
        Response response = Response.error(Answer.notExecuted(Status.Code.INVALID_ARGUMENT, message));
        StringBuilder head = new StringBuilder("HTTP/1.1 400 Bad Request\r\nconnection: close\r\n");
        response.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        head.append("content-length: " + response.body().length + "\r\n\r\n");
        return Unpooled.wrappedBuffer(head.toString().getBytes(US_ASCII), response.body());
    }
}
