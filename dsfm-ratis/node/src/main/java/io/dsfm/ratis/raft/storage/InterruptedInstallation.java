package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers from a crash during snapshot installation. Ratis renames the old snapshot directory away, renames the new
 * one into place, then deletes the old one. A crash between the renames leaves the node without a snapshot, although
 * both exist.
 */
public final class InterruptedInstallation {

    private static final Logger LOG = LoggerFactory.getLogger(InterruptedInstallation.class);

    private InterruptedInstallation() {}

    /** Restores the old directory's content if nothing replaced it, and deletes the old directory. */
    public static void undo(Path directory) throws IOException {
        Path parent = Objects.requireNonNull(directory.getParent());
        for (Path leftover : FileTree.list(parent, directory.getFileName() + ".tmp*")) {
            if (FileTree.list(directory, "snapshot.*").isEmpty()) {
                LOG.warn("snapshot installation was interrupted, restoring the previous snapshot: {}", leftover);
                moveContents(leftover, directory);
            }
            FileTree.delete(leftover);
        }
    }

    private static void moveContents(Path from, Path to) throws IOException {
        for (Path file : FileTree.list(from, "*")) {
            Files.move(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
