package io.dsfm.ratis.wire;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.TooLongFrameException;
import java.util.List;

/**
 * Decodes length-prefixed Protobuf messages.
 *
 * <p>Threading: the channel's event loop.
 *
 * <p>Failure: an oversized frame fires {@link TooLongFrameException}, and a malformed one fires
 * {@link io.netty.handler.codec.DecoderException}. The receiver should then send Goodbye and call {@link #discardAll}.
 */
public final class FrameDecoder extends ByteToMessageDecoder {

    /** Reads the most frequent frames in place, without creating messages. */
    public interface Shortcut {
        /**
         * Handles a frame, or returns false to leave it to the parser. All earlier frames have been delivered.
         *
         * @param in holds the message, without its length prefix; valid only during the call
         */
        boolean tryRead(ByteBuf in, int offset, int length);
    }

    private final Parser<? extends MessageLite> parser;
    private Shortcut shortcut = (in, offset, length) -> false;
    private int limitBytes;

    private boolean discarding;
    private long frames;

    /** Accepts frames of up to {@code limitBytes}, excluding the length prefix. */
    public FrameDecoder(Parser<? extends MessageLite> parser, int limitBytes) {
        this.parser = parser;
        this.limitBytes = limitBytes;
    }

    /** Changes the limit from the next frame on. */
    public void limit(int bytes) {
        limitBytes = bytes;
    }

    /** Offers each further frame to {@code reader} before parsing it. */
    public void shortcut(Shortcut reader) {
        shortcut = reader;
    }

    /** Returns the number of the frame that has partly arrived, from 1, or 0 if there is none. */
    public long partialFrame() {
        return actualReadableBytes() > 0 ? frames + 1 : 0;
    }

    public void discardAll() {
        discarding = true;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        if (discarding) {
            in.skipBytes(in.readableBytes());
        }
        if (in.readableBytes() < WireProtocol.LENGTH_BYTES) {
            return;
        }
        long lengthBytes = in.getUnsignedInt(in.readerIndex());
        if (lengthBytes > limitBytes) {
            in.skipBytes(in.readableBytes());
            discarding = true;
            throw new TooLongFrameException(
                    "frame too long: lengthBytes=" + lengthBytes + ", accepted: up to " + limitBytes);
        }
        int offset = in.readerIndex() + WireProtocol.LENGTH_BYTES;
        if (lengthBytes <= in.writerIndex() - offset) {
            frames++;
            boolean isHandled = shortcut.tryRead(in, offset, (int) lengthBytes);
            in.readerIndex(offset + (int) lengthBytes);
            if (!isHandled) {
                out.add(parser.parseFrom(in.nioBuffer(offset, (int) lengthBytes)));
            }
        }
    }
}
