package io.dsfm.ratis.application.host;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The temporary file through which a host process maps the memory that it shares with its node. The file is deleted
 * once the host has mapped it.
 */
record MemoryFile(Path path, SharedMemory memory) implements AutoCloseable {

    /** {@code /dev/shm} never writes to disk, but may be small, for example in a container. */
    static final List<Path> DIRECTORIES = List.of(Path.of("/dev/shm"), Path.of(System.getProperty("java.io.tmpdir")));

    private static final String PREFIX = "dsfm-instance-";
    private static final String NAME = "memory";
    /** Much longer than a host takes to map the file. */
    private static final Duration STALE_AFTER = Duration.ofMinutes(10);

    /** Creates the file in the first directory with enough space. */
    static MemoryFile create(List<Path> directories) throws IOException {
        IOException failure = null;
        for (Path directory : directories) {
            try {
                return create(directory);
            } catch (IOException e) {
                if (failure != null) {
                    e.addSuppressed(failure);
                }
                failure = e;
            }
        }
        throw new IOException(
                "cannot create shared memory for a host process: directories=" + directories + ", " + failure, failure);
    }

    private static MemoryFile create(Path directory) throws IOException {
        removeStale(directory);
        Path own = Files.createTempDirectory(directory, PREFIX);
        try {
            Path path = own.resolve(NAME);
            return new MemoryFile(path, SharedMemory.create(path));
        } catch (IOException e) {
            Files.deleteIfExists(own);
            throw e;
        }
    }

    /** Deletes files left by nodes that were killed while starting a host. */
    private static void removeStale(Path directory) throws IOException {
        Instant limit = Instant.now().minus(STALE_AFTER);
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path each : all) {
                try {
                    if (Files.getLastModifiedTime(each).toInstant().isBefore(limit)) {
                        remove(each);
                    }
                } catch (IOException e) {
                    // Another node deleted it first, or it belongs to another user.
                }
            }
        }
    }

    private static void remove(Path own) throws IOException {
        Files.deleteIfExists(own.resolve(NAME));
        Files.deleteIfExists(own);
    }

    @Override
    public void close() throws IOException {
        remove(path.getParent());
    }
}
