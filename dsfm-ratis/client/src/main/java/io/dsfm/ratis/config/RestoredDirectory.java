package io.dsfm.ratis.config;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The data directory of a node that has none yet, while it is filled from a backup. Until {@link #finish} no node starts with it,
 * however the process ends that fills it.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: as {@link DataDirectory}.
 */
public final class RestoredDirectory implements AutoCloseable {

    /** There as long as the directory is not complete. */
    static final String UNFINISHED = "restore-unfinished";

    /** What a restore puts there. */
    private static final List<String> PARTS = List.of(
            "raft",
            "membership",
            "membership" + DurableFile.ASIDE,
            "stopped-in-order",
            "stopped-in-order.aside",
            DataIdentity.FILE_ASIDE);

    private final NodeConfig config;
    private final DataIdentity identity;
    private final FileChannel lock;
    private boolean isFinished;

    private RestoredDirectory(NodeConfig config, DataIdentity identity, FileChannel lock) {
        this.config = config;
        this.identity = identity;
        this.lock = lock;
    }

    /**
     * Begins to fill the directory of a node, and makes it if it is not there. What an interrupted restore has left is removed.
     *
     * @param specificationVersion of the application that the node runs, from 1
     */
    public static RestoredDirectory begin(NodeConfig config, int specificationVersion)
            throws ConfigException, DamagedDataException {
        Path path = config.dataDirectory();
        FileChannel lock = null;
        boolean isBegun = false;
        try {
            Files.createDirectories(path);
            lock = DataDirectory.lock(config);
            if (Files.exists(path.resolve(DataIdentity.FILE))) {
                throw DataDirectory.refused(
                        config, "holds the data of a node", "an empty directory; move the data away and keep them");
            }
            if (Files.exists(path.resolve(UNFINISHED))) {
                clear(path);
            }
            DataDirectory.requireUnused(config);
            FileChannel.open(path.resolve(UNFINISHED), CREATE, WRITE).close();
            DurableFile.force(path);
            isBegun = true;
            return new RestoredDirectory(config, DataDirectory.identity(config, specificationVersion), lock);
        } catch (IOException e) {
            throw DataDirectory.unusable(config, e);
        } finally {
            if (!isBegun && lock != null) {
                DataDirectory.closeQuietly(lock);
            }
        }
    }

    /** Whether a restore into this directory was interrupted. */
    public static boolean isUnfinished(Path directory) {
        return Files.exists(directory.resolve(UNFINISHED)) && !Files.exists(directory.resolve(DataIdentity.FILE));
    }

    /** Where it is. */
    public Path path() {
        return config.dataDirectory();
    }

    /** Everything is there and forced to the disk: from now on it is the node's directory. */
    public void finish() throws IOException {
        DurableFile.force(path());
        identity.write(path());
        isFinished = true;
        Files.delete(path().resolve(UNFINISHED));
    }

    /** Removes what was put there, unless {@link #finish} was called. */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (!isFinished) {
                clear(path());
            }
        }
    }

    private static void clear(Path directory) throws IOException {
        for (String part : PARTS) {
            FileTree.delete(directory.resolve(part));
        }
        Files.deleteIfExists(directory.resolve(UNFINISHED)); // last, so that the rest is not taken for a node's
    }
}
