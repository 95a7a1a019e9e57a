package io.dsfm.demo;

import io.dsfm.ratis.config.Directories;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The directory for a run's files: the one given with {@code --keep}, or a temporary one that is deleted if the run
 * passes.
 */
record WorkDirectory(Path directory, boolean temporary) {

    /**
     * Creates the directory.
     *
     * @param keep the value of {@code --keep}, or null
     * @throws IllegalArgumentException if it exists and is not empty
     */
    static WorkDirectory open(@Nullable Path keep) throws IOException {
        if (keep == null) {
            return new WorkDirectory(Files.createTempDirectory("dsfm-demo-"), true);
        }
        boolean isEmptyDirectory =
                Files.isDirectory(keep) && FileTree.list(keep, "*").isEmpty();
        if (Files.exists(keep) && !isEmptyDirectory) {
            throw new IllegalArgumentException(
                    "invalid value: --keep=" + keep + ", accepted: a new or empty directory");
        }
        return new WorkDirectory(Directories.create(keep), false);
    }

    void discard() throws IOException {
        if (temporary) {
            FileTree.delete(directory);
        }
    }
}
