package io.dsfm.demo.remote;

import io.dsfm.ratis.support.thread.Daemons;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Writes frames to a pipe. Frames published during a write are batched into the next one, so a single frame is not
 * delayed and a burst costs one write.
 *
 * <p>Threading: any thread may publish without blocking. An internal thread writes.
 *
 * <p>Failure: frames are silently dropped once the peer has exited. The reader of the peer's output detects the exit.
 */
final class FramePublisher implements AutoCloseable {

    private static final int FRAMES_MAX = 1 << 19;
    private static final int BUFFER_BYTES = 1 << 16;

    private final BlockingQueue<Frame> pending = new LinkedBlockingQueue<>(FRAMES_MAX);
    private final Thread writer;

    FramePublisher(OutputStream pipe, String thread) {
        writer = Daemons.named(thread).newThread(() -> write(pipe));
        writer.start();
    }

    void publish(Frame frame) {
        if (!pending.offer(frame)) {
            throw new IllegalStateException("the peer is not reading its pipe: pendingFrames=" + FRAMES_MAX);
        }
    }

    private void write(OutputStream pipe) {
        try (OutputStream out = new BufferedOutputStream(pipe, BUFFER_BYTES)) {
            while (true) {
                out.write(pending.take().encode());
                if (pending.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException | InterruptedException e) {
            pending.clear();
        }
    }

    /** Stops writing. A write that is blocked on the pipe ends when the peer exits. */
    @Override
    public void close() {
        writer.interrupt();
    }
}
