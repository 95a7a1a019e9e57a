package io.dsfm.ratis.raft.log;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dsfm.ratis.raft.segment.RecordReader;
import io.dsfm.ratis.raft.segment.SegmentName;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A segment's file, whose name changes when the segment is closed or truncated.
 *
 * <p>Threading: any thread reads, and only the worker changes the file.
 */
final class SegmentPath {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentPath.class);

    private volatile SegmentName name;

    /** The reads that have shown damage since the file was last found intact. */
    private final AtomicLong failures = new AtomicLong();

    SegmentPath(SegmentName name) {
        this.name = name;
    }

    long endIndex() {
        return name.endIndex();
    }

    Path path() {
        return name.path();
    }

    /** It uses no channel, because interrupting a channel's reader blocks while the disk hangs. Ratis does so when it steps down. */
    byte[] read(int position, int length) throws IOException {
        try (RandomAccessFile file = open()) {
            byte[] bytes = new byte[length];
            file.seek(position);
            file.readFully(bytes);
            return bytes;
        } catch (EOFException e) {
            throw new IOException("the segment is too short: file=" + path(), e);
        }
    }

    /** Checks the header, and the records between these ascending positions. */
    void verify(List<Integer> bounds) throws IOException {
        if (!new String(read(0, RecordReader.HEADER.length()), US_ASCII).equals(RecordReader.HEADER)) {
            throw new IOException("invalid segment header");
        }

        int start = bounds.get(0);
        byte[] bytes = read(start, bounds.get(bounds.size() - 1) - start);
        for (int i = 1; i < bounds.size(); i++) {
            int position = bounds.get(i - 1);
            if (!RecordReader.hasValidChecksum(bytes, position - start, bounds.get(i) - position)) {
                throw new IOException("record checksum mismatch, at byte " + position);
            }
        }
    }

    /** Records a failed read, and returns whether it shows damage. A file that exists but does not open may be intact. */
    boolean onUnreadable(IOException failure) {
        if (failure instanceof FileSystemException && !(failure instanceof NoSuchFileException)) {
            return false;
        }

        if (failures.getAndIncrement() == 0) {
            LOG.warn(
                    "a log segment is damaged, and will be replaced with a snapshot if that lasts: file={}, {}",
                    path(),
                    failure.toString());
        }
        return true;
    }

    boolean isDamaged() {
        return failures() > 0;
    }

    long failures() {
        return failures.get();
    }

    /** Records that the whole file was reread, which clears the damage unless a read has failed since this count. */
    void onReread(long failuresBefore) {
        if (failures.compareAndSet(failuresBefore, 0)) {
            LOG.info("a log segment is intact after all, so it stays: file={}", path());
        }
    }

    private RandomAccessFile open() throws IOException {
        try {
            return new RandomAccessFile(path().toFile(), "r");
        } catch (FileNotFoundException e) {
            return openAfterRename();
        }
    }

    /** Waits for a concurrent rename. The exception's type says whether the file is missing. */
    private synchronized RandomAccessFile openAfterRename() throws IOException {
        Path file = path();
        try {
            return new RandomAccessFile(file.toFile(), "r");
        } catch (FileNotFoundException e) {
            throw Files.notExists(file)
                    ? new NoSuchFileException(file.toString())
                    : new FileSystemException(file.toString(), null, e.getMessage());
        }
    }

    /** Gives the file the name of a closed segment. */
    synchronized void endAt(long lastIndex) throws IOException {
        SegmentName closed = name.endingAt(lastIndex);
        if (!isDamaged() || Files.exists(name.path())) {
            Files.move(name.path(), closed.path(), StandardCopyOption.ATOMIC_MOVE);
        }
        name = closed;
    }

    /** Removes any bytes after the last record. */
    void trim(int sizeBytes) throws IOException {
        if (Files.size(name.path()) > sizeBytes) {
            try (FileChannel file = FileChannel.open(name.path(), StandardOpenOption.WRITE)) {
                file.truncate(sizeBytes);
            }
        }
    }

    void delete() throws IOException {
        Files.deleteIfExists(name.path());
    }
}
