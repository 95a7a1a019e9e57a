package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.directory.FileTree;
import java.io.IOException;
import java.nio.file.DirectoryStream;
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
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(parent, directory.getFileName() + ".tmp*")) {
            for (Path leftover : leftovers) {
                if (!hasSnapshot(directory)) {
                    LOG.warn("snapshot installation was interrupted, restoring the previous snapshot: {}", leftover);
                    moveContents(leftover, directory);
                }
                FileTree.delete(leftover);
            }
        }
    }

    private static boolean hasSnapshot(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "snapshot.*")) {
            return files.iterator().hasNext();
        }
    }

    private static void moveContents(Path from, Path to) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from)) {
            for (Path file : files) {
                Files.move(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
