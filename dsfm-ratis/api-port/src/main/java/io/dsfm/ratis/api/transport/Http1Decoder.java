package io.dsfm.ratis.api.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import java.util.List;

/**
 * Decodes one HTTP/1.1 request at a time. Pipelined requests wait as bytes, which take far less memory than objects.
 *
 * <p>Threading: the channel's event loop.
 */
final class Http1Decoder extends HttpRequestDecoder {

    private static final int PIECE_BYTES_MAX = 64 << 10;

    private final Runnable onWaiting;
    private boolean isPaused;
    private boolean hasStarted;
    private long startedNanos;

    /** {@code onWaiting} runs when bytes have to wait for the current request's response. */
    Http1Decoder(Runnable onWaiting) {
        super(new HttpDecoderConfig().setMaxHeaderSize(Limits.HEADER_BYTES).setMaxChunkSize(PIECE_BYTES_MAX));
        this.onWaiting = onWaiting;
    }

    /** Whether the first byte of a request has been decoded. */
    boolean hasStarted() {
        return hasStarted;
    }

    /** When {@link #hasStarted} became true. */
    long startedNanos() {
        return startedNanos;
    }

    boolean hasWaitingBytes() {
        return actualReadableBytes() > 0;
    }

    /** Stops at the end of a request. */
    void pause() {
        isPaused = true;
        hasStarted = false;
    }

    /** Continues with the next request. Must not be called during a read if there are waiting bytes. */
    void resume(ChannelHandlerContext context) throws Exception {
        isPaused = false;
        if (hasWaitingBytes()) {
            channelRead(context, Unpooled.EMPTY_BUFFER);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        if (isPaused) {
            onWaiting.run();
            return;
        }
        if (!hasStarted && in.forEachByte(next -> next == '\r' || next == '\n') >= 0) {
            hasStarted = true;
            startedNanos = System.nanoTime();
        }
        super.decode(context, in, out);
    }

    /** A request that the connection's end cuts short is dropped. */
    @Override
    protected void decodeLast(ChannelHandlerContext context, ByteBuf in, List<Object> out) {}

    /** The superclass would discard the waiting requests of a client that has half-closed the connection. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof ChannelInputShutdownEvent) {
            context.fireUserEventTriggered(event);
        } else {
            super.userEventTriggered(context, event);
        }
    }
}
