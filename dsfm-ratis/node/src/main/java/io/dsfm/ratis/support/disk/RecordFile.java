package io.dsfm.ratis.support.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A small file that is overwritten in place, and whose content survives a crash of the process without an fsync.
 *
 * <p>It is not memory-mapped. On a frozen file system, a store to a mapping blocks outside a safepoint, and so stops the whole JVM.
 * Nor does it use a channel, which an interrupt would close.
 *
 * <p>Threading: any thread. A write may wait for the disk.
 */
public final class RecordFile implements Closeable {

    private final RandomAccessFile file;

    private RecordFile(RandomAccessFile file) {
        this.file = file;
    }

    /** Creates the file, or extends it with zeros, so that no later write needs free space. Replaces a file on a bad sector. */
    public static RecordFile open(Path path, int minBytes) throws IOException {
        if (Files.exists(path) && DamagedFiles.readOrEmpty(path).length < Files.size(path)) {
            Files.delete(path);
        }

        RecordFile opened = new RecordFile(new RandomAccessFile(path.toFile(), "rw"));
        try {
            long sizeBytes = opened.file.length();
            opened.write(sizeBytes, new byte[(int) Math.max(0, minBytes - sizeBytes)]);
            return opened;
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    public synchronized byte[] read() throws IOException {
        byte[] bytes = new byte[Math.toIntExact(file.length())];
        file.seek(0);
        file.readFully(bytes);
        return bytes;
    }

    /** A crash of the process leaves all of the bytes or none, if they are within one page. */
    public synchronized void write(long position, byte[] bytes) throws IOException {
        file.seek(position);
        file.write(bytes);
    }

    public synchronized void force() throws IOException {
        file.getFD().sync();
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }
}
