package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.peer.PeerBody;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The frame format between nodes, big-endian: length of the remainder (4 bytes), kind (1), message type (1),
 * correlation id (8), body.
 */
final class Frame {

    /** The connecting node's first frame. Its body is a {@link Hello}. */
    static final int HELLO = 1;
    /** Accepts the hello. The link is now up. */
    static final int WELCOME = 2;

    static final int ASK = 3;
    /** A one-way message. The accepting node may also send it, if the hello declared support for membership changes. */
    static final int TELL = 4;
    /** The reply to the {@link #ASK} with the same correlation id. */
    static final int REPLY = 5;
    /**
     * Replaces a {@link #REPLY} or {@link #WELCOME}; the body is the reason in UTF-8. In a rejected handshake, the
     * correlation id field holds the sender's group id, provided that the sender has data and the group names match.
     */
    static final int FAILURE = 6;

    /** The frame size limit, which exceeds a log appender's request limit. */
    static final int LENGTH_MAX = 256 << 20;

    /** The size limit for the first frame, which bounds the memory that an unknown peer can claim. */
    static final int HELLO_LENGTH_MAX = 4 << 10;

    /** The handshake timeout, on both sides. */
    static final long HANDSHAKE_MILLIS = 3_000;

    static final int HEADER_BYTES = 1 + 1 + 8;

    private static final int READ_BYTES_MIN = 4 << 10;
    private static final int READ_BYTES_MAX = 64 << 10;
    /**
     * Consecutive reads from one connection before the others get their turn. A follower appends entries inline, and
     * Netty's default of 16 reads holds thousands of small ones. A cold JVM can need longer for those than the other
     * nodes wait for a reply.
     */
    private static final int READS_MAX = 1;

    private Frame() {}

    static ByteBuf encode(ByteBufAllocator allocator, int kind, int message, long correlationId, byte[] body) {
        return encode(allocator, kind, message, correlationId, PeerBody.of(body));
    }

    static ByteBuf encode(ByteBufAllocator allocator, int kind, int message, long correlationId, PeerBody body) {
        int sizeBytes = sizeBytes(body.sizeBytes());
        ByteBuf frame = allocator.ioBuffer(sizeBytes);
        try {
            encode(frame.nioBuffer(0, sizeBytes), kind, message, correlationId, body);
        } catch (RuntimeException e) {
            frame.release();
            throw e;
        }
        return frame.writerIndex(sizeBytes);
    }

    /** Fills a buffer that has exactly the frame's size remaining. */
    static void encode(ByteBuffer target, int kind, int message, long correlationId, PeerBody body) {
        target.putInt(target.remaining() - Integer.BYTES)
                .put((byte) kind)
                .put((byte) message)
                .putLong(correlationId);
        body.writeTo(target);
    }

    static int sizeBytes(int bodyBytes) {
        return Integer.BYTES + HEADER_BYTES + bodyBytes;
    }

    static void send(Channel channel, int kind, int message, long correlationId, byte[] body) {
        channel.writeAndFlush(encode(channel.alloc(), kind, message, correlationId, body), channel.voidPromise());
    }

    static byte[] readBody(ByteBuf frame) {
        byte[] body = new byte[frame.readableBytes()];
        frame.readBytes(body);
        return body;
    }

    /**
     * Sizes read buffers. Netty's default shrinks them to fit a typical frame, so that two frames that arrive together
     * take two system calls.
     */
    static RecvByteBufAllocator readBuffers() {
        return new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX)
                .maxMessagesPerRead(READS_MAX);
    }

    static LengthFieldBasedFrameDecoder decoder(int lengthMax) {
        return new LengthFieldBasedFrameDecoder(lengthMax, 0, 4, 0, 4);
    }

    /** Closes a new connection unless its handshake completes in time. */
    static void limitHandshake(ChannelHandlerContext context, BooleanSupplier isComplete) {
        Runnable check = () -> {
            if (!isComplete.getAsBoolean()) {
                context.close();
            }
        };
        context.executor().schedule(check, HANDSHAKE_MILLIS, TimeUnit.MILLISECONDS);
    }
}
