package io.dsfm.ratis.raft.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.raft.segment.RecordReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;

/** Copies a segment to new disk blocks, atomically and durably. */
final class SegmentCopy {
    private static final String TEMPORARY = "segment" + DurableFile.TEMP_SUFFIX;
    private static final int BUFFER_BYTES = 128 << 10;

    private SegmentCopy() {}

    /**
     * Makes durable whatever a segment shows now. After a failed fsync, Linux keeps the unwritten pages in its cache, marks them
     * as clean, and lets the next fsync succeed. Overwriting them in place is not enough either: ext4 may still take their blocks
     * for unwritten.
     */
    static void rewrite(Path segment) throws IOException {
        copy(new byte[0], segment, 0, segment);
    }

    /** Writes a segment with the records of another from a position on. */
    static void copyRecords(Path source, long position, Path target) throws IOException {
        copy(RecordReader.HEADER.getBytes(US_ASCII), source, position, target);
    }

    private static void copy(byte[] header, Path source, long position, Path target) throws IOException {
        Path temporary = target.resolveSibling(TEMPORARY);
        Files.deleteIfExists(temporary);
        try {
            try (FileChannel from = FileChannel.open(source);
                    FileChannel to = FileChannel.open(temporary, CREATE_NEW, WRITE)) {
                OutputStream out = Channels.newOutputStream(to);
                out.write(header);

                // Not transferTo, which may share the source's blocks.
                ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
                from.position(position);
                while (from.read(buffer.clear()) >= 0) {
                    out.write(buffer.array(), 0, buffer.position());
                }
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
