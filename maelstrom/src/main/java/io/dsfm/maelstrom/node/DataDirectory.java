package io.dsfm.maelstrom.node;

import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's data directory.
 *
 * @param isTemporary whether the directory is deleted when the process exits
 */
record DataDirectory(Path directory, boolean isTemporary) {

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    private static final String TEMPORARY = "dsfm-maelstrom-";
    private static final String KEPT = "dsfm-kept-";
    /** The file that a running node keeps locked. */
    private static final String LOCK_FILE = "dsfm.lock";

    private static final String RUN_SUFFIX = ".run";
    /** A running node has taken its lock by the time its directory is this old. */
    private static final long STARTED_MILLIS = 60_000;

    /** Creates or opens the directory that the options select. */
    static DataDirectory of(NodeOptions options, String node) throws IOException {
        if (options.data().isPresent()) {
            Path directory = options.data().get().resolve(node);
            Files.createDirectories(directory);
            return new DataDirectory(directory, false);
        }
        if (options.isKept()) {
            Path directory = Files.createTempDirectory(KEPT + node + "-");
            LOG.info("keeping node data: directory={}", directory);
            return new DataDirectory(directory, false);
        }
        removeAbandoned(Path.of(System.getProperty("java.io.tmpdir")));
        return new DataDirectory(Files.createTempDirectory(TEMPORARY + node + "-"), true);
    }

    /**
     * Returns the run number of this process, which exceeds that of every earlier process on this directory even if the
     * clock went back. Peers use it to tell this process's messages from those of its predecessors.
     *
     * @param nowMillis the wall clock time, which becomes the run number unless it is too low
     */
    long nextRun(long nowMillis) throws IOException {
        if (isTemporary) {
            return nowMillis; // a new directory has no predecessor
        }
        try (FileChannel file = FileChannel.open(
                directory.resolveSibling(directory.getFileName() + RUN_SUFFIX),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            ByteBuffer buffer = ByteBuffer.allocate(Long.BYTES);
            boolean exists = file.read(buffer, 0) == Long.BYTES;
            long run = exists ? Math.max(nowMillis, buffer.getLong(0) + 1) : nowMillis;
            file.write(buffer.clear().putLong(0, run), 0);
            file.force(true);
            return run;
        }
    }

    /** Deletes the temporary directories of dead nodes. Maelstrom kills nodes with SIGKILL, so they cannot clean up. */
    static void removeAbandoned(Path temporaryDirectory) {
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(temporaryDirectory, TEMPORARY + "*")) {
            for (Path directory : directories) {
                if (isAbandoned(directory)) {
                    FileTree.delete(directory);
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot delete all abandoned directories, another node may be deleting them: {}", e.toString());
        }
    }

    /**
     * Whether the directory's node is dead. Recent directories are skipped, because their node may still be starting.
     */
    private static boolean isAbandoned(Path directory) throws IOException {
        if (System.currentTimeMillis() - Files.getLastModifiedTime(directory).toMillis() < STARTED_MILLIS) {
            return false;
        }
        Path file = directory.resolve(LOCK_FILE);
        if (!Files.exists(file)) {
            return true;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            return lock != null;
        } catch (IOException | OverlappingFileLockException e) {
            return false;
        }
    }

    void deleteIfTemporary() throws IOException {
        if (isTemporary) {
            FileTree.delete(directory);
        }
    }
}
