package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.peer.PeerBody;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Lets any thread write a small frame to a plaintext socket, without waking the event loop. A follower's log worker thus sends
 * its own replies.
 *
 * <p>Threading: any thread calls {@link #tryWrite}. The socket does not block, so neither does the lock's holder.
 *
 * <p>Invariants: a direct write never overlaps one of Netty's, all of which pass through this handler. Direct writes end before
 * Netty closes the file descriptor, whose number another socket may get next.
 */
final class DirectWriter extends ChannelDuplexHandler {
    /** A larger frame is a batch, for which a wake-up matters little. */
    static final int FRAME_BYTES_MAX = 4 << 10;

    private final Socket socket;
    private final ChannelFutureListener onWritten = write -> onWritten(write.isSuccess());
    private volatile ChannelHandlerContext context;

    /** Allocated on first use, so that a connection without a handshake claims no memory. */
    private @Nullable ByteBuffer buffer;

    /** The end of a frame for which the socket had no room. It precedes Netty's next write. */
    private @Nullable ByteBuf rest;

    private int nettyWrites;
    private boolean isEnded;

    private DirectWriter(Socket socket) {
        this.socket = socket;
    }

    /** Adds a writer to a new connection without TLS, if its transport exposes the socket. */
    static void addTo(Channel channel) {
        if (channel instanceof UnixChannel unix && unix.fd() instanceof Socket socket) {
            // Otherwise Netty would close the socket at the end of its input, without telling any handler first.
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            channel.pipeline().addFirst(new DirectWriter(socket));
        }
    }

    /** Returns false if the caller has to write the frame through Netty. */
    synchronized boolean tryWrite(int kind, int message, long correlationId, PeerBody body) {
        boolean isBusy = nettyWrites > 0 || rest != null;
        int sizeBytes = Frame.sizeBytes(body.sizeBytes());
        if (isBusy || isEnded || context.executor().isShuttingDown() || sizeBytes > FRAME_BYTES_MAX) {
            return false;
        }
        if (buffer == null) {
            buffer = ByteBuffer.allocateDirect(FRAME_BYTES_MAX);
        }
        Frame.encode(buffer.clear().limit(sizeBytes), kind, message, correlationId, body);
        try {
            int sentBytes = socket.send(buffer, 0, sizeBytes);
            if (sentBytes < sizeBytes) {
                rest = Unpooled.copiedBuffer(buffer.position(sentBytes));
                context.executor().execute(this::writeRest);
            }
            return true;
        } catch (IOException | RejectedExecutionException e) {
            isEnded = true;
            return false; // Netty meets the same failure, and reports it
        }
    }

    private void writeRest() {
        context.channel().writeAndFlush(Unpooled.EMPTY_BUFFER, context.voidPromise());
    }

    /** Waits for a direct write in progress, and declines all later ones. */
    synchronized void end() {
        isEnded = true;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void write(ChannelHandlerContext unused, Object frame, ChannelPromise promise) {
        ByteBuf first;
        synchronized (this) {
            nettyWrites++;
            first = rest;
            rest = null;
        }
        if (first != null) {
            context.write(first, context.voidPromise());
        }
        context.write(frame, promise.unvoid().addListener(onWritten));
    }

    /** After a failed write, Netty has already closed the socket. */
    private synchronized void onWritten(boolean isSuccess) {
        nettyWrites--;
        isEnded |= !isSuccess;
    }

    @Override
    public void close(ChannelHandlerContext unused, ChannelPromise promise) {
        end();
        context.close(promise);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext unused, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            context.channel().close();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext unused, Throwable cause) {
        end();
        context.fireExceptionCaught(cause);
    }
}
