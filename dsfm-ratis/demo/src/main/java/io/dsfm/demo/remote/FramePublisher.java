package io.dsfm.demo.remote;

import io.dsfm.ratis.thread.Daemons;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes frames to a pipe. Frames published during a write are batched into the next one, so a single frame is not
 * delayed and a burst costs one write.
 *
 * <p>Threading: any thread may publish without blocking. An internal thread writes. The buffer is limited to
 * {@link #MAX_BYTES}.
 *
 * <p>Failure: frames are silently dropped once the peer has exited. The reader of the peer's output detects the exit.
 */
final class FramePublisher implements AutoCloseable {

    private static final int MAX_BYTES = 32 << 20;
    private static final int INITIAL_BYTES = 1 << 16;

    private final OutputStream out;

    /** Guarded by this. */
    private ByteArrayOutputStream pending = new ByteArrayOutputStream(INITIAL_BYTES);
    /** Guarded by this. */
    private boolean closed;

    FramePublisher(OutputStream out, String thread) {
        this.out = out;
        Daemons.start(thread, this::write);
    }

    synchronized void publish(Frame frame) {
        byte[] bytes = frame.encode();
        if (pending.size() + bytes.length > MAX_BYTES) {
            throw new IllegalStateException("the peer is not reading its pipe: pendingBytes=" + pending.size());
        }
        boolean idle = pending.size() == 0;
        pending.writeBytes(bytes);
        if (idle) {
            notifyAll();
        }
    }

    /** Blocks the writer until frames are pending. Returns false once closed. */
    private synchronized boolean awaitPending() throws InterruptedException {
        while (pending.size() == 0 && !closed) {
            wait();
        }
        return !closed;
    }

    private synchronized ByteArrayOutputStream swap(ByteArrayOutputStream empty) {
        ByteArrayOutputStream filled = pending;
        pending = empty;
        return filled;
    }

    private void write() {
        try (out) {
            ByteArrayOutputStream spare = new ByteArrayOutputStream(INITIAL_BYTES);
            while (awaitPending()) {
                ByteArrayOutputStream filled = swap(spare);
                filled.writeTo(out);
                out.flush();
                filled.reset();
                spare = filled;
            }
        } catch (IOException | InterruptedException e) {
            close();
        }
    }

    /** Stops writing. A write that is blocked on the pipe ends when the peer exits. */
    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
