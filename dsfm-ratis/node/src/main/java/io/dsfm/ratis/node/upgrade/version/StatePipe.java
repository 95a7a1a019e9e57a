package io.dsfm.ratis.node.upgrade.version;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A bounded byte pipe between two threads that also carries the writer's failure to the reader.
 *
 * <p>Threading: one thread writes, another reads.
 */
final class StatePipe {

    static final int CHUNK_BYTES = 1 << 16;
    private static final int CHUNKS = 16;

    private final ArrayDeque<byte[]> chunks = new ArrayDeque<>();
    private boolean isEnded;
    private boolean isClosed;
    private @Nullable Throwable failure;

    /** Called by the writer at the end, with its failure if there was one. */
    synchronized void end(@Nullable Throwable cause) {
        isEnded = true;
        failure = failure == null ? cause : failure;
        notifyAll();
    }

    /** Called by the reader when it stops. Further writes fail. */
    synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    /** Returns why the transfer is incomplete, or null. */
    synchronized @Nullable Throwable failure() {
        return failure;
    }

    private synchronized void put(byte[] chunk) throws IOException {
        awaitWhile(() -> chunks.size() == CHUNKS && !isClosed);
        if (isClosed) {
            throw new IOException("the reader closed the state transfer");
        }
        chunks.add(chunk);
        notifyAll();
    }

    private synchronized byte @Nullable [] take() throws IOException {
        awaitWhile(() -> chunks.isEmpty() && !isEnded);
        byte[] chunk = chunks.poll();
        notifyAll();
        if (chunk == null && failure != null) {
            throw new IOException("state transfer aborted: " + failure, failure);
        }
        return chunk;
    }

    private synchronized void awaitWhile(BooleanSupplier condition) throws IOException {
        try {
            while (condition.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            InterruptedIOException interrupted = new InterruptedIOException("interrupted during a state transfer");
            failure = failure == null ? interrupted : failure; // so that the reader is not blamed
            throw interrupted;
        }
    }

    OutputStream out() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                put(new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int at = offset; at < offset + length; at += CHUNK_BYTES) {
                    put(Arrays.copyOfRange(bytes, at, Math.min(offset + length, at + CHUNK_BYTES)));
                }
            }
        };
    }

    InputStream in() {
        return new InputStream() {
            private byte[] chunk = new byte[0];
            private int at;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (length == 0) {
                    return 0;
                }
                while (at == chunk.length) {
                    byte[] next = take();
                    if (next == null) {
                        return -1;
                    }
                    chunk = next;
                    at = 0;
                }
                int count = Math.min(length, chunk.length - at);
                System.arraycopy(chunk, at, bytes, offset, count);
                at += count;
                return count;
            }
        };
    }
}
