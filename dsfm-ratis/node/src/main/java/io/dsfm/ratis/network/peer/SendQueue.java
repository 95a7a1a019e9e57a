package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.network.legacy.LegacyAdapter;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.PeerBody;
import io.dsfm.ratis.peer.PeerMessage;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection's outbound frames in order. In Netty, a write from the event loop overtakes writes queued by
 * other threads, and a follower rejects entries that arrive out of order.
 *
 * <p>Threading: any thread sends without blocking, through the {@link DirectWriter} if possible. Otherwise the channel's
 * event loop writes all queued frames with one flush.
 *
 * <p>Failure: frames that cannot be written are dropped.
 */
final class SendQueue {

    private final Channel channel;
    private final FeatureLevel peerLevel;
    private final Queue<ByteBuf> frames = new ConcurrentLinkedQueue<>();
    private final @Nullable DirectWriter direct;

    /** The queued frames that have not reached the channel yet. A direct write must not overtake them. */
    private final AtomicInteger queued = new AtomicInteger();

    /** Whether a write task is queued on the event loop. */
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    /** Calls of {@link #sendTogether} in progress. */
    private final AtomicInteger holds = new AtomicInteger();

    SendQueue(Channel channel, FeatureLevel peerLevel) {
        this.peerLevel = peerLevel;
        this.channel = channel;
        this.direct = channel.pipeline().get(DirectWriter.class);
    }

    Channel channel() {
        return channel;
    }

    /** Whether the process at the other end needs the {@link LegacyAdapter} for this message. */
    boolean isLegacy(PeerMessage message) {
        return LegacyAdapter.isNeeded(peerLevel, message);
    }

    /** Sends a one-way message in the peer's encoding, if that has one. */
    void tell(PeerMessage message, byte[] body) {
        byte[] encoded = isLegacy(message) ? LegacyAdapter.writeNotice(body) : body;
        if (encoded != null) {
            send(Frame.TELL, message.code(), 0, encoded);
        }
    }

    void send(int kind, int message, long correlationId, byte[] body) {
        send(kind, message, correlationId, PeerBody.of(body));
    }

    void send(int kind, int message, long correlationId, PeerBody body) {
        boolean isWritten = direct != null
                && holds.get() == 0
                && queued.get() == 0
                && direct.tryWrite(kind, message, correlationId, body);
        if (!isWritten) {
            send(Frame.encode(channel.alloc(), kind, message, correlationId, body));
        }
    }

    /** Precedes the shutdown of the event loop, which closes the socket without telling any handler first. */
    void endDirectWrites() {
        if (direct != null) {
            direct.end();
        }
    }

    /** Runs {@code sends} and starts no write until it returns, so that its frames can share one. */
    void sendTogether(Runnable sends) {
        holds.incrementAndGet();
        try {
            sends.run();
        } finally {
            holds.decrementAndGet();
            startWrite();
        }
    }

    private void send(ByteBuf frame) {
        queued.incrementAndGet();
        frames.add(frame);
        if (holds.get() == 0) { // read after adding, so that a hold that is ending writes this frame
            startWrite();
        }
    }

    private void startWrite() {
        if (channel.eventLoop().inEventLoop()) {
            write();
        } else if (!isScheduled.getAndSet(true)) {
            try {
                channel.eventLoop().execute(this::onScheduled);
            } catch (RejectedExecutionException e) {
                drop();
            }
        }
    }

    private void onScheduled() {
        isScheduled.set(false); // cleared before draining, so that later frames schedule another write
        write();
    }

    private void write() {
        boolean isWritten = false;
        for (ByteBuf frame = frames.poll(); frame != null; frame = frames.poll()) {
            channel.write(frame, channel.voidPromise());
            queued.decrementAndGet();
            isWritten = true;
        }
        if (isWritten) {
            channel.flush();
        }
    }

    /** Releases the queued frames after the event loop has shut down. */
    private void drop() {
        isScheduled.set(false);
        for (ByteBuf frame = frames.poll(); frame != null; frame = frames.poll()) {
            frame.release();
        }
    }
}
