package io.dsfm.ratis.raft.log;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dsfm.ratis.raft.segment.RecordReader;
import io.dsfm.ratis.raft.segment.SegmentName;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A segment's file, whose name changes when the segment is closed or truncated.
 *
 * <p>Threading: any thread reads, and only the worker changes the file.
 */
final class SegmentPath {

    /** The JDK keeps a direct buffer of a read's size for each thread. */
    private static final int READ_BYTES_MAX = 128 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(SegmentPath.class);

    private volatile SegmentName name;
    private volatile boolean isDamaged;

    SegmentPath(SegmentName name) {
        this.name = name;
    }

    Path path() {
        return name.path();
    }

    /** Defers an interrupt, which would look like a failure of the disk. */
    byte[] read(int position, int length) throws IOException {
        try (FileChannel file = open()) {
            ByteBuffer bytes = ByteBuffer.allocate(length);
            while (bytes.position() < length) {
                bytes.limit(Math.min(length, bytes.position() + READ_BYTES_MAX));
                if (file.read(bytes, position + bytes.position()) < 0) {
                    throw new EOFException("the segment is too short: file=" + path());
                }
            }
            return bytes.array();
        } catch (ClosedByInterruptException e) {
            Thread.interrupted();
            try {
                return read(position, length);
            } finally {
                Thread.currentThread().interrupt();
            }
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

        if (!isDamaged) {
            isDamaged = true;
            LOG.warn("a log segment is damaged, replacing it with a snapshot: file={}, {}", path(), failure.toString());
        }
        return true;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    private FileChannel open() throws IOException {
        try {
            return FileChannel.open(path(), StandardOpenOption.READ);
        } catch (NoSuchFileException e) {
            synchronized (this) { // waits for a concurrent rename
                return FileChannel.open(path(), StandardOpenOption.READ);
            }
        }
    }

    /** Gives the file the name of a closed segment. */
    synchronized void endAt(long lastIndex) throws IOException {
        SegmentName closed = name.endingAt(lastIndex);
        if (!isDamaged || Files.exists(name.path())) {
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
