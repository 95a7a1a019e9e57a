package io.dsfm.maelstrom.node;

import io.dsfm.maelstrom.protocol.Message;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sole writer of protocol output. It writes whole lines and flushes when its queue is empty. Messages that expire
 * in the queue are dropped, because their client may have closed, and Maelstrom stops reading from a node that writes
 * to a closed client.
 *
 * <p>Threading: any thread may send without blocking. One internal thread writes.
 *
 * <p>Failure: messages are lost if the queue is full or the output is closed, as on any network.
 */
final class ProtocolWriter implements Outbox, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ProtocolWriter.class);
    private static final int WAITING = 65_536;
    private static final long WAITING_BYTES = 128L << 20;
    private static final long CLOSE_MILLIS = 1_000;
    /** The empty line that tells the writer thread to stop. */
    private static final Line END = new Line(new byte[0], null);

    private final OutputStream out;
    private final LongSupplier nanoClock;
    private final BlockingQueue<Line> waiting = new LinkedBlockingQueue<>(WAITING);
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicBoolean isDropping = new AtomicBoolean();
    private final Thread thread = new Thread(this::run, "protocol-out");

    /** An encoded message. {@code expiryNanos} is null if it never expires. */
    private record Line(byte[] bytes, @Nullable Long expiryNanos) {}

    /** {@code nanoClock} is the monotonic clock that expiry times refer to. */
    ProtocolWriter(OutputStream out, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.out = new BufferedOutputStream(out, 1 << 16);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void accept(Message message) {
        send(new Line(message.encode(), null));
    }

    @Override
    public void acceptUntil(Message message, long expiryNanos) {
        send(new Line(message.encode(), expiryNanos));
    }

    private void send(Line line) {
        int size = line.bytes().length;
        boolean hasRoom = waitingBytes.addAndGet(size) <= WAITING_BYTES;
        boolean isQueued = hasRoom && waiting.offer(line);
        if (!isQueued) {
            waitingBytes.addAndGet(-size);
            if (!isDropping.getAndSet(true)) {
                LOG.warn("output queue is full, dropping messages: waitingBytes={}", waitingBytes);
            }
        }
    }

    private void run() {
        try {
            for (Line line = waiting.take(); line.bytes().length > 0; line = next()) {
                waitingBytes.addAndGet(-line.bytes().length);
                if (isExpired(line)) {
                    LOG.warn("dropping a reply that expired in the output queue: sizeBytes={}", line.bytes().length);
                } else {
                    out.write(line.bytes());
                }
            }
            out.flush();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.warn("cannot write to standard output: {}", e.toString());
        }
    }

    private boolean isExpired(Line line) {
        return line.expiryNanos() != null && nanoClock.getAsLong() - line.expiryNanos() > 0;
    }

    private Line next() throws IOException, InterruptedException {
        Line line = waiting.poll();
        if (line != null) {
            return line;
        }
        out.flush();
        isDropping.set(false);
        return waiting.take();
    }

    /** Flushes the queue, waiting for a bounded time. */
    @Override
    public void close() throws InterruptedException {
        if (!waiting.offer(END, CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
            return;
        }
        thread.join(CLOSE_MILLIS);
    }
}
