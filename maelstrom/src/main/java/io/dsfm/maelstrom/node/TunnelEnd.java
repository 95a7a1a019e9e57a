package io.dsfm.maelstrom.node;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One end of a tunnelled client connection. Bytes read from the local channel are sent in numbered chunks and
 * retransmitted until acknowledged. Received chunks are written to the channel in order, exactly once.
 *
 * <p>Threading: the tunnels' event loop.
 *
 * <p>Invariants: all chunks below {@code expected} have been written. At most {@link #MAX_UNACKED_BYTES} are
 * unacknowledged.
 *
 * <p>Failure: the channel is closed if a chunk is still unacknowledged after its last retransmission.
 */
final class TunnelEnd extends SimpleChannelInboundHandler<ByteBuf> {

    /** The timeout of each attempt to send a chunk. */
    private static final List<Duration> TIMEOUTS =
            List.of(Duration.ofMillis(500), Duration.ofMillis(1_000), Duration.ofMillis(2_000));

    private static final long MAX_UNACKED_BYTES = 32L << 20;
    private static final int MAX_EARLY_CHUNKS = 1_024;

    private final Tunnels tunnels;
    private final String peer;
    private final long stream;
    private final boolean isEntrance;
    private final Runnable onClosed;
    private final Map<Long, Chunk> early = new HashMap<>();
    private ByteArrayOutputStream read = new ByteArrayOutputStream();
    private @Nullable Channel channel;
    private long lastNumber = -1;
    private long expected;
    private long unackedBytes;
    private boolean isClosed;

    /** The entrance is the client's end, and the exit the node's. */
    TunnelEnd(Tunnels tunnels, String peer, long stream, boolean isEntrance, Runnable onClosed) {
        this.tunnels = tunnels;
        this.peer = peer;
        this.stream = stream;
        this.isEntrance = isEntrance;
        this.onClosed = onClosed;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        channel = context.channel();
        if (isClosed) {
            channel.close();
        } else {
            write();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        read.writeBytes(ByteBufUtil.getBytes(bytes));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (read.size() > 0) {
            byte[] bytes = read.toByteArray();
            read = new ByteArrayOutputStream();
            send(false, bytes);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close();
    }

    private void send(boolean isLast, byte[] bytes) {
        unackedBytes += bytes.length;
        Chunk chunk = new Chunk(isEntrance, isLast, stream, ++lastNumber, bytes);
        if (unackedBytes > MAX_UNACKED_BYTES) {
            close();
        } else {
            send(chunk, 0);
        }
    }

    private void send(Chunk chunk, int attempt) {
        CompletableFuture<Boolean> accepted = tunnels.send(peer, chunk, TIMEOUTS.get(attempt));
        accepted.whenComplete((isAccepted, failure) -> tunnels.execute(() -> {
            if (failure == null) {
                unackedBytes -= chunk.bytes().length;
                if (!isAccepted) {
                    close();
                }
            } else if (!isClosed || chunk.isLast()) {
                if (attempt + 1 < TIMEOUTS.size()) {
                    send(chunk, attempt + 1);
                } else {
                    close();
                }
            }
        }));
    }

    String peer() {
        return peer;
    }

    void onChunk(Chunk chunk) {
        if (chunk.number() >= expected && early.size() < MAX_EARLY_CHUNKS) {
            early.put(chunk.number(), chunk);
            write();
        }
    }

    private void write() {
        Channel open = channel;
        if (open == null) {
            return;
        }
        for (Chunk next = early.remove(expected); next != null; next = early.remove(expected)) {
            expected++;
            if (next.bytes().length > 0) {
                open.write(Unpooled.wrappedBuffer(next.bytes()), open.voidPromise());
            }
            if (next.isLast()) {
                open.flush();
                close();
                return;
            }
        }
        open.flush();
    }

    /** Closes the local channel and notifies the other end. */
    void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        send(new Chunk(isEntrance, true, stream, ++lastNumber, new byte[0]), 0);
        if (channel != null) {
            channel.close();
        }
        onClosed.run();
    }
}
