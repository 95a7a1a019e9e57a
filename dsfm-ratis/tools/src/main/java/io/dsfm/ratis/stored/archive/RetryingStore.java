package io.dsfm.ratis.stored.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.SequenceInputStream;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the reads of a store until a network fault or throttling has passed. A long download resumes where it broke.
 *
 * <p>Threading: any thread.
 */
public final class RetryingStore implements ObjectStore {

    private static final Logger LOG = LoggerFactory.getLogger(RetryingStore.class);

    /** A smaller object is read again from its start, because it may have been replaced meanwhile. */
    private static final int WHOLE_BYTES_MAX = 1 << 16;

    private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * How long one read may keep failing.
     *
     * @param first before the store has ever answered, when the address is probably wrong
     */
    public record Timeouts(Duration first, Duration later, Duration pauseMin, Duration pauseMax) {
        public static final Timeouts USUAL = new Timeouts(
                Duration.ofSeconds(15), Duration.ofMinutes(5), Duration.ofMillis(200), Duration.ofSeconds(10));
    }

    private final ObjectStore store;
    private final Timeouts timeouts;
    private volatile boolean hasAnswered;
    private volatile long warnedNanos = System.nanoTime() - WARN_NANOS;

    public RetryingStore(ObjectStore store, Timeouts timeouts) {
        this.store = store;
        this.timeouts = timeouts;
    }

    @Override
    public List<String> list(String folder, String after) throws IOException {
        return retry(folder, () -> store.list(folder, after));
    }

    @Override
    public InputStream get(String key, long offset) throws IOException {
        return retry(key, () -> {
            InputStream in = store.get(key, offset);
            byte[] start;
            try {
                start = in.readNBytes(WHOLE_BYTES_MAX);
            } catch (IOException e) {
                discard(in);
                throw e;
            }
            if (start.length < WHOLE_BYTES_MAX) {
                discard(in);
                return new ByteArrayInputStream(start);
            }
            return new SequenceInputStream(
                    new ByteArrayInputStream(start), new Resuming(key, in, offset + start.length));
        });
    }

    @Override
    public void put(String key, InputStream content, long expectedBytes) throws IOException {
        store.put(key, content, expectedBytes);
    }

    @Override
    public void delete(String key) throws IOException {
        store.delete(key);
    }

    private interface Read<T> {
        T run() throws IOException;
    }

    private <T> T retry(String key, Read<T> read) throws IOException {
        long startNanos = System.nanoTime();
        long pauseNanos = timeouts.pauseMin.toNanos();
        while (true) {
            try {
                T result = read.run();
                hasAnswered = true;
                return result;
            } catch (FileSystemException e) {
                hasAnswered = true;
                throw e;
            } catch (IOException e) {
                Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
                if (waited.compareTo(hasAnswered ? timeouts.later : timeouts.first) >= 0) {
                    throw new IOException(
                            "the store is unavailable, which does not mean that the archive is damaged; try again later: key="
                                    + key + ", waited=" + waited.toSeconds() + " s, " + e.getMessage(),
                            e);
                }
                pause(key, e, pauseNanos);
                pauseNanos = Math.min(2 * pauseNanos, timeouts.pauseMax.toNanos());
            }
        }
    }

    private void pause(String key, IOException failure, long nanos) throws InterruptedIOException {
        if (!Thread.currentThread().isInterrupted() && System.nanoTime() - warnedNanos >= WARN_NANOS) {
            warnedNanos = System.nanoTime();
            LOG.warn("cannot read from the store, retrying: key={}, {}", key, failure.getMessage());
        }
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private static void discard(InputStream in) {
        try {
            in.close();
        } catch (IOException e) {
            LOG.debug("cannot close a download: {}", e.getMessage());
        }
    }

    /** The rest of a large object. The reader's checksums cover the joints. */
    private final class Resuming extends InputStream {
        private final String key;
        private InputStream in;
        private long offset;
        private boolean isBroken;

        Resuming(String key, InputStream in, long offset) {
            this.key = key;
            this.in = in;
            this.offset = offset;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int start, int length) throws IOException {
            int count = retry(key, () -> {
                if (isBroken) {
                    discard(in);
                    in = store.get(key, offset);
                }
                isBroken = true; // reset on success
                int read = in.read(bytes, start, length);
                isBroken = false;
                return read;
            });
            offset += Math.max(0, count);
            return count;
        }

        @Override
        public void close() {
            discard(in);
        }
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
