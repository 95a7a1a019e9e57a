package io.dsfm.ratis.network.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import org.jspecify.annotations.Nullable;

/**
 * Decodes frames, and reports each part of a reply that is still arriving, so that a large one is not taken for silence.
 *
 * <p>Threading: the channel's event loop.
 */
final class ArrivingReplies extends LengthFieldBasedFrameDecoder {

    private final Runnable onPart;

    ArrivingReplies(Runnable onPart) {
        super(Frame.LENGTH_MAX, 0, Integer.BYTES, 0, Integer.BYTES);
        this.onPart = onPart;
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
        Object frame = super.decode(context, in);
        boolean hasKind = frame == null && in.readableBytes() > Integer.BYTES;
        if (hasKind && in.getByte(in.readerIndex() + Integer.BYTES) == Frame.REPLY) {
            onPart.run();
        }
        return frame;
    }
}
