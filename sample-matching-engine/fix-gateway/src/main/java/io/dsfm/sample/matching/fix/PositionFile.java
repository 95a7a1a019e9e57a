package io.dsfm.sample.matching.fix;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How far the gateway has read the result stream. After a restart, the group can tell from it whether those results still stand.
 *
 * <p>Threading: thread-safe.
 *
 * <p>Failure: the process halts if the file cannot be read or written. A damaged position looks like another history.
 */
final class PositionFile {

    private static final int SIZE_BYTES = 2 * Long.BYTES;

    /** The chain digest is that of the sequence before {@code nextSequence}. */
    record Position(long nextSequence, long chainDigest) {}

    private final Path path;
    /** Open for as long as the process lives. */
    private final RandomAccessFile file;

    PositionFile(Path path) throws IOException {
        this.path = path;
        file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** Returns null if the gateway has read nothing yet. */
    synchronized @Nullable Position read() {
        try {
            if (file.length() < SIZE_BYTES) {
                return null;
            }
            file.seek(0);
            Position position = new Position(file.readLong(), file.readLong());
            return position.nextSequence() < 1 ? null : position;
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Uses a single write, so that a killed process leaves either position whole. */
    synchronized void write(Position position) {
        ByteBuffer bytes =
                ByteBuffer.allocate(SIZE_BYTES).putLong(position.nextSequence()).putLong(position.chainDigest());
        try {
            file.seek(0);
            file.write(bytes.array());
        } catch (IOException e) {
            throw failed(e);
        }
    }

    synchronized void clear() {
        try {
            file.setLength(0);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private Error failed(IOException cause) {
        return Exit.FAILED.halt("cannot keep the position in the result stream: file=" + path + ", cause=" + cause);
    }
}
