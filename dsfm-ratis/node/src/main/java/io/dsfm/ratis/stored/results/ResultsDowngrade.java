package io.dsfm.ratis.stored.results;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardOpenOption.READ;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Rewrites a stopped node's result files without blocks, so that versions up to 1.0 can read them. Each file is replaced
 * atomically, and this version reads both forms, so an interruption does no harm.
 */
public final class ResultsDowngrade {

    private static final String TEMP_PREFIX = "downgrade-";

    private ResultsDowngrade() {}

    /** Converts all files in a directory, and returns the number of results. A file ends at its first invalid frame. */
    public static long run(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return 0; // the node retains no results on disk
        }
        deleteUnfinished(directory);
        Path temporary = directory.resolve(TEMP_PREFIX + UUID.randomUUID());
        long results = 0;
        try {
            for (Path file : DiskLog.files(directory)) {
                // The copy keeps the owner and the permissions, in case root runs this.
                Files.copy(file, temporary, COPY_ATTRIBUTES);
                results += unpack(file, temporary);
                Files.setLastModifiedTime(temporary, Files.getLastModifiedTime(file)); // erasure may go by it
                DurableFile.force(temporary);
                Files.move(temporary, file, ATOMIC_MOVE);
                DurableFile.force(directory);
            }
        } finally {
            Files.deleteIfExists(temporary);
        }
        return results;
    }

    /** Deletes the file that a killed conversion was writing, which erasure would miss. */
    static void deleteUnfinished(Path directory) throws IOException {
        for (Path file : FileTree.list(directory, TEMP_PREFIX + "*")) {
            Files.deleteIfExists(file);
        }
    }

    private static long unpack(Path file, Path target) throws IOException {
        long first = Segment.firstSequence(file);
        try (FileChannel in = FileChannel.open(file, READ);
                OutputStream out = new BufferedOutputStream(Files.newOutputStream(target))) {
            FrameCursor frames = FrameCursor.of(in, first);
            while (frames.next()) {
                List<byte[]> records = new ArrayList<>();
                frames.read(first, records::add);
                for (byte[] record : records) {
                    out.write(record);
                }
            }
            return frames.lastSequence() - first + 1;
        }
    }
}
