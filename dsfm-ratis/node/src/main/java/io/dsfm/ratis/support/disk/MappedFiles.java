package io.dsfm.ratis.support.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Maps small files whose content must survive a crash of the process. */
public final class MappedFiles {

    private MappedFiles() {}

    /**
     * Maps a whole file for writing. Creates it, or extends it with zeros, if it has fewer than {@code minBytes}. Replaces a file on a
     * bad sector, because each access to its mapping would fail.
     */
    public static MappedByteBuffer map(Path file, long minBytes) throws IOException {
        if (Files.exists(file) && DamagedFiles.readOrEmpty(file).length < Files.size(file)) {
            Files.delete(file);
        }

        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            // Allocate the whole file first: writing to an unallocated mapped page on a full disk kills the process.
            long sizeBytes = Math.max(channel.size(), minBytes);
            ByteBuffer missing = ByteBuffer.allocate((int) (sizeBytes - channel.size()));
            while (missing.hasRemaining()) {
                channel.write(missing, sizeBytes - missing.remaining());
            }
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, sizeBytes);
        }
    }
}
