package io.dsfm.ratis.support.disk;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.config.DurableFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;

/** Copies a file to new disk blocks, atomically and durably. */
public final class FileCopy {
    /** What a crash can leave next to the target. */
    public static final String TEMPORARY = "segment" + DurableFile.TEMP_SUFFIX;

    private static final int BUFFER_BYTES = 128 << 10;

    private FileCopy() {}

    /**
     * Makes durable whatever a file shows now. After a failed fsync, Linux keeps the unwritten pages in its cache, marks them
     * as clean, and lets the next fsync succeed. Overwriting them in place is not enough either: ext4 may still take their blocks
     * for unwritten.
     */
    public static void rewrite(Path file) throws IOException {
        copy(new byte[0], file, 0, file);
    }

    /** Writes a file with a header, and the bytes of another from a position on. */
    public static void copy(byte[] header, Path source, long position, Path target) throws IOException {
        Path temporary = target.resolveSibling(TEMPORARY);
        Files.deleteIfExists(temporary);
        try {
            try (FileChannel from = FileChannel.open(source);
                    FileChannel to = FileChannel.open(temporary, CREATE_NEW, WRITE)) {
                OutputStream out = Channels.newOutputStream(to);
                out.write(header);

                // Not transferTo, which may share the source's blocks.
                long at = position;
                ByteBuffer chunk;
                do {
                    chunk = Reread.range(from, at, BUFFER_BYTES);
                    out.write(chunk.array(), chunk.arrayOffset(), chunk.limit());
                    at += chunk.limit();
                } while (chunk.limit() == BUFFER_BYTES);
                to.force(true);
            }
            Files.setLastModifiedTime(temporary, Files.getLastModifiedTime(source)); // for erasure
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
        DurableFile.force(Objects.requireNonNull(target.getParent()));
    }
}
