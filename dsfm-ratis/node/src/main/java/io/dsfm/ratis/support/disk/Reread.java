package io.dsfm.ratis.support.disk;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats reads, so that one failed or wrong read does not pass for a damaged file. Whatever repairs, truncates or replaces a file
 * because of what it has read must read this way.
 *
 * <p>Threading: any thread that may block.
 */
public final class Reread {
    private static final Logger LOG = LoggerFactory.getLogger(Reread.class);

    /** Short, because a bad sector costs each of its readers their sum. */
    private static final List<Integer> PAUSES_MILLIS = List.of(0, 20, 100, 400);

    /** Enough for two equal results in a row, wherever a wrong one comes. */
    private static final int COMPARED_READS_MAX = 4;

    private static final int STREAMED_BYTES_MAX = 64 << 10;

    /** A read that can be repeated. */
    @FunctionalInterface
    public interface Read<T extends @Nullable Object> {
        T run() throws IOException;
    }

    private Reread() {}

    /** Repeats a read that fails, for about half a second, and then throws its last failure. */
    public static <T extends @Nullable Object> T retrying(Read<T> read) throws IOException {
        IOException failure = null;
        for (int retries = 0; ; retries++) {
            try {
                T result = read.run();
                if (failure != null) {
                    LOG.info("a failed read has succeeded on a retry: retries={}, {}", retries, failure.toString());
                }
                return result;
            } catch (NoSuchFileException | ClosedChannelException e) {
                throw e;
            } catch (IOException e) {
                if (retries == PAUSES_MILLIS.size()) {
                    throw e;
                }
                failure = e;
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSES_MILLIS.get(retries)));
            }
        }
    }

    /** Repeats a read until two results in a row are equal. If they keep changing, it returns the last one. */
    public static <T extends @Nullable Object> T confirmed(Read<T> read) throws IOException {
        T previous = read.run();
        for (int reads = 1; reads < COMPARED_READS_MAX; reads++) {
            T next = read.run();
            if (Objects.equals(next, previous)) {
                break;
            }
            previous = next;
        }
        return previous;
    }

    /** Reads a small file, with retries and confirmation. */
    public static byte[] allBytes(Path file) throws IOException {
        return confirmed(() -> ByteBuffer.wrap(retrying(() -> Files.readAllBytes(file))))
                .array();
    }

    /** Reads a range, with retries and confirmation. The result is shorter only at the end of the file. */
    public static ByteBuffer range(FileChannel file, long position, int bytesMax) throws IOException {
        return confirmed(() -> fill(file, position, ByteBuffer.allocate(bytesMax)));
    }

    /** Reads into an empty buffer until it is full or the file ends, and flips it. It retries, but the caller must check the bytes. */
    public static ByteBuffer fill(FileChannel file, long position, ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining() && retrying(() -> file.read(buffer, position + buffer.position())) >= 0) {
            // the read advances the buffer
        }
        return buffer.flip();
    }

    /** Streams a file from its position, with retries and confirmation. Closing the stream closes the file. */
    public static InputStream stream(FileChannel file) {
        return new FilterInputStream(Channels.newInputStream(file)) {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                long position = file.position();
                ByteBuffer read = range(file, position, Math.min(length, STREAMED_BYTES_MAX));
                read.get(bytes, offset, read.limit());
                file.position(position + read.limit());
                return read.limit() == 0 && length > 0 ? -1 : read.limit();
            }
        };
    }
}
