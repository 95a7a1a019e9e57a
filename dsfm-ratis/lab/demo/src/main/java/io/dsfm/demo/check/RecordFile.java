package io.dsfm.demo.check;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.collections.LongArrayList;

/**
 * An append-only file of byte strings that are read back by record number. The index takes
 * eight bytes of memory per record.
 *
 * <p>Threading: one thread appends; after {@link #flush}, one thread reads.
 *
 * <p>Failure: the file is unusable after an {@link IOException}.
 */
final class RecordFile implements AutoCloseable {

    private static final int BUFFER_BYTES = 1 << 18;

    private final OutputStream out;
    private final RandomAccessFile in;
    private final LongArrayList ends = new LongArrayList();

    RecordFile(Path file) throws IOException {
        out = new BufferedOutputStream(Files.newOutputStream(file, StandardOpenOption.CREATE_NEW), BUFFER_BYTES);
        in = new RandomAccessFile(file.toFile(), "r");
    }

    int size() {
        return ends.size();
    }

    void append(byte[] bytes) throws IOException {
        out.write(bytes);
        ends.addLong(start(size()) + bytes.length);
    }

    /** Makes all appended records readable. */
    void flush() throws IOException {
        out.flush();
    }

    /** Reads a record. Numbers start at 0. */
    byte[] read(int number) throws IOException {
        byte[] bytes = new byte[(int) (ends.getLong(number) - start(number))];
        in.seek(start(number));
        in.readFully(bytes);
        return bytes;
    }

    private long start(int number) {
        return number == 0 ? 0 : ends.getLong(number - 1);
    }

    @Override
    public void close() throws IOException {
        try (in) {
            out.close();
        }
    }
}
