package io.dsfm.ratis.stored.directory;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A new data directory that is being filled from a backup. No node can start on it before {@link #finish}, even if the
 * restoring process crashes.
 *
 * <p>Threading: not thread-safe.
 *
 * <p>Failure: as for {@link DataDirectory}.
 */
public final class RestoredDirectory implements AutoCloseable {

    /** The marker file that exists while the restore is incomplete. */
    static final String UNFINISHED = "restore-unfinished";

    /** The files that a restore may create. */
    private static final List<String> PARTS = List.of(
            "raft",
            "jars",
            RestoredCalls.FILE,
            Ancestors.FILE,
            Ancestors.FILE + DurableFile.TEMP_SUFFIX,
            InheritedCallers.FILE,
            InheritedCallers.FILE + DurableFile.TEMP_SUFFIX,
            JoinStateFile.NAME,
            JoinStateFile.NAME + DurableFile.TEMP_SUFFIX,
            SmallFile.CLEAN_SHUTDOWN.fileName(),
            SmallFile.CLEAN_SHUTDOWN.fileName() + DurableFile.TEMP_SUFFIX,
            "stopped-in-order.aside", // written by earlier versions
            DataIdentity.TEMP_FILE);

    private final NodeConfig config;
    private final FileChannel lock;
    private boolean isFinished;

    private RestoredDirectory(NodeConfig config, FileChannel lock) {
        this.config = config;
        this.lock = lock;
    }

    /**
     * Starts a restore, creating the directory if necessary and removing the remains of an interrupted restore.
     */
    public static RestoredDirectory begin(NodeConfig config) throws ConfigException, DamagedDataException {
        Path path = config.dataDirectory();
        return new RestoredDirectory(config, DataDirectory.lock(config, () -> {
            if (Files.exists(path.resolve(DataIdentity.FILE))) {
                throw DataDirectory.refused(
                        config, "already holds a node's data", "an empty directory; move the data aside and keep it");
            }
            if (Files.exists(path.resolve(UNFINISHED))) {
                clear(path);
            }
            DataDirectory.requireUnused(config);
            FileChannel.open(path.resolve(UNFINISHED), CREATE, WRITE).close();
            DurableFile.force(path);
        }));
    }

    public static boolean isUnfinished(Path directory) {
        return Files.exists(directory.resolve(UNFINISHED)) && !Files.exists(directory.resolve(DataIdentity.FILE));
    }

    public Path path() {
        return config.dataDirectory();
    }

    /**
     * Hands the directory over to the node. All restored files must already be fsynced.
     *
     * @param specificationVersion the application version of the restored state
     */
    public void finish(int specificationVersion) throws IOException {
        DurableFile.force(path());
        DataDirectory.identity(config, specificationVersion).write(path());
        isFinished = true;
        Files.delete(path().resolve(UNFINISHED));
    }

    /** Removes the restored files, unless {@link #finish} was called. */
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
        Files.deleteIfExists(directory.resolve(UNFINISHED)); // last, so that leftovers are never mistaken for node data
    }
}
