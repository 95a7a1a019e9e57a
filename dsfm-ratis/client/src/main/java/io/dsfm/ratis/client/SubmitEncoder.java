package io.dsfm.ratis.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.MessageToByteEncoder;
import java.io.IOException;

/**
 * Encodes each batch of requests into one buffer of the exact size.
 *
 * <p>Threading: stateless.
 */
@Sharable
final class SubmitEncoder extends MessageToByteEncoder<SubmitFrame> {

    static final SubmitEncoder INSTANCE = new SubmitEncoder();

    private SubmitEncoder() {
        super(SubmitFrame.class);
    }

    @Override
    protected ByteBuf allocateBuffer(ChannelHandlerContext context, SubmitFrame frame, boolean preferDirect) {
        return context.alloc().ioBuffer(frame.sizeBytes());
    }

    @Override
    protected void encode(ChannelHandlerContext context, SubmitFrame frame, ByteBuf out) throws IOException {
        frame.writeTo(out);
    }
}
