package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.tls.NodeTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the first frame of an inbound connection, and detects a peer that is attempting TLS.
 *
 * <p>Threading: the channel's event loop.
 */
final class HelloDecoder extends LengthFieldBasedFrameDecoder {

    private static final int HEADER_BYTES = 5;

    HelloDecoder() {
        super(Frame.HELLO_LENGTH_MAX, 0, 4, 0, 4);
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
        // Read as a length, a TLS record header far exceeds the limit, so it cannot be a valid hello.
        // A hello starts with a zero byte. Checking that first avoids initializing TLS, which would delay a restart.
        if (in.readableBytes() >= HEADER_BYTES
                && in.getByte(in.readerIndex()) != 0
                && SslHandler.isEncrypted(in, false)) {
            in.skipBytes(in.readableBytes());
            throw new IOException("TLS connection to a node without TLS; " + NodeTls.ALL_OR_NONE);
        }
        return super.decode(context, in);
    }
}
