package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.proto.Goodbye;
import io.dsfm.ratis.proto.GoodbyeReason;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.socket.DuplexChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes frames to one client, with a bounded send buffer.
 *
 * <p>Threading: the connection's event loop, except for {@link #reserve}, which any thread may call.
 *
 * <p>Invariants: {@link #waitingBytes} counts all bytes accepted for sending and not yet sent or dropped, and the
 * {@link SendBudget} counts the same across connections. A client that exceeds either limit is disconnected. If the
 * buffer is empty, a message of any size is accepted.
 *
 * <p>Failure: a failed write closes the connection, so that the client never sees a gap.
 */
final class ConnectionPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionPublisher.class);

    /** The memory overhead per message. */
    static final int OVERHEAD_BYTES = 32;

    /**
     * How long the connection stays open after a goodbye. Closing with unread input would reset the connection, and the
     * client could lose the goodbye.
     */
    private static final long LINGER_MILLIS = 250;
    /** Marks a closed channel whose bytes were returned to the budget. Low enough to keep the counter negative. */
    private static final long CLOSED = Long.MIN_VALUE / 2;

    private final Channel channel;
    /** It can change with the application's version. */
    private final IntSupplier limitBytes;

    private final SendBudget budget;
    private final GatewayMetrics metrics;
    private final RateLimitedWarning warning;
    private final AtomicLong waitingBytes = new AtomicLong();
    /** The buffered bytes when {@link #reserve} last failed, for the error message. */
    private volatile long rejectedAtBytes;

    private boolean closing;

    ConnectionPublisher(
            Channel channel,
            IntSupplier limitBytes,
            SendBudget budget,
            GatewayMetrics metrics,
            RateLimitedWarning warning) {
        this.channel = channel;
        this.limitBytes = limitBytes;
        this.budget = budget;
        this.metrics = metrics;
        this.warning = warning;
        channel.closeFuture().addListener(closed -> budget.subtract(Math.max(0, waitingBytes.getAndSet(CLOSED))));
    }

    /** Reserves buffer space, or returns false if too much is already buffered. */
    boolean reserve(long bytes) {
        long after = waitingBytes.addAndGet(bytes);
        if (after < 0) {
            return true; // the channel is closed: the bytes are dropped
        }
        budget.add(bytes);
        if (after == bytes || after <= limitBytes.getAsInt() && budget.allows(after)) {
            return true;
        }
        rejectedAtBytes = after;
        return false;
    }

    boolean isClosing() {
        return closing;
    }

    /** Writes a frame without flushing. */
    void send(NodeFrame frame) {
        long bytes = frame.getSerializedSize() + (long) OVERHEAD_BYTES;
        if (closing) {
            return;
        }
        if (reserve(bytes)) {
            channel.write(frame).addListener(written -> onWritten(bytes, written.isSuccess()));
        } else {
            onTooSlow();
        }
    }

    /** Writes and flushes outcomes whose bytes were already reserved. */
    void sendReserved(OutcomeFrame frame) {
        if (closing) {
            frame.discard();
            return;
        }
        metrics.outcomes.mark(frame.outcomes());
        // Only the outcomes count towards the limits, so spare capacity must not pile up behind a slow client.
        channel.writeAndFlush(channel.isWritable() ? frame.bytes() : trimmed(frame.bytes()))
                .addListener(frame);
    }

    private static ByteBuf trimmed(ByteBuf bytes) {
        try {
            ByteBuf copy = bytes.alloc().ioBuffer(bytes.readableBytes()).writeBytes(bytes);
            bytes.release();
            return copy;
        } catch (OutOfMemoryError e) {
            return bytes;
        }
    }

    void flush() {
        channel.flush();
    }

    void onTooSlow() {
        if (closing) {
            return;
        }
        long waiting = rejectedAtBytes;
        String detail = waiting > limitBytes.getAsInt()
                ? "client reads too slowly: waitingBytes=" + waiting + ", accepted: " + limitBytes.getAsInt()
                : "shared send buffer is full: waitingBytes=" + waiting + ", accepted: a share of "
                        + budget.shareBytes() + ", waitingBytesOfAll=" + budget.waitingBytes() + ", accepted: "
                        + budget.limitBytes();
        // Logged too, since the client may never read the goodbye.
        String host = channel.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getHostString()
                : String.valueOf(channel.remoteAddress());
        String text = "disconnecting client: remote=" + channel.remoteAddress() + ", " + detail;
        warning.log(LOG, Level.WARN, "too slow: " + host, text);
        goodbye(GoodbyeReason.TOO_SLOW, detail);
    }

    /** Closes the connection because a result could not be buffered. The client reconnects and asks again. */
    void onOutOfMemory(OutOfMemoryError failure) {
        String text = "disconnecting client: remote=" + channel.remoteAddress() + ", no memory for its results: "
                + failure.getMessage();
        warning.log(LOG, Level.WARN, "out of memory", text);
        channel.close();
    }

    /** Sends the reason for disconnecting and closes the connection after a short delay. Nothing is sent afterwards. */
    void goodbye(GoodbyeReason reason, String detail) {
        goodbye(Goodbye.newBuilder().setDetail(detail).setReason(reason).build());
    }

    void goodbye(Goodbye goodbye) {
        if (closing) {
            return;
        }
        closing = true;
        metrics.goodbyes(goodbye.getReason()).mark();
        channel.writeAndFlush(NodeFrame.newBuilder().setGoodbye(goodbye).build())
                .addListener((ChannelFutureListener) written -> {
                    if (written.isSuccess() && channel instanceof DuplexChannel duplex) {
                        duplex.shutdownOutput();
                    }
                });
        channel.eventLoop().schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the reserved bytes of a finished write. */
    void onWritten(long bytes, boolean isSuccess) {
        if (waitingBytes.addAndGet(-bytes) >= 0) {
            budget.subtract(bytes);
        }
        if (!isSuccess) {
            channel.close(); // otherwise the client would not notice that a message is missing
        }
    }
}
