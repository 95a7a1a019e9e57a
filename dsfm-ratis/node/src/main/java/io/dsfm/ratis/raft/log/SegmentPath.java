package io.dsfm.ratis.raft.log;

import io.dsfm.ratis.raft.segment.SegmentName;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A segment's file, whose name changes when the segment is closed or truncated.
 *
 * <p>Threading: any thread. The monitor keeps the worker from renaming or deleting the file during a read.
 */
final class SegmentPath {

    private SegmentName name;

    SegmentPath(SegmentName name) {
        this.name = name;
    }

    synchronized Path path() {
        return name.path();
    }

    /** Reads without a channel, on which an interrupt would look like a failure of the disk. */
    synchronized byte[] read(int position, int length) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(name.path().toFile(), "r")) {
            byte[] bytes = new byte[length];
            file.seek(position);
            file.readFully(bytes);
            return bytes;
        }
    }

    /** Gives the file the name of a closed segment. */
    synchronized void endAt(long lastIndex) throws IOException {
        SegmentName closed = name.endingAt(lastIndex);
        Files.move(name.path(), closed.path(), StandardCopyOption.ATOMIC_MOVE);
        name = closed;
    }

    /** Removes any bytes after the last record. */
    synchronized void trim(int sizeBytes) throws IOException {
        if (Files.size(name.path()) > sizeBytes) {
            try (FileChannel file = FileChannel.open(name.path(), StandardOpenOption.WRITE)) {
                file.truncate(sizeBytes);
            }
        }
    }

    synchronized void delete() throws IOException {
        Files.deleteIfExists(name.path());
    }
}
