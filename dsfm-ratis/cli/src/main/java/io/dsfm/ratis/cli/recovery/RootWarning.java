package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Warns that a command has left files of root in a data directory. It neither refuses nor changes their owner, because the
 * configuration does not name the node's user, which may be root too.
 */
final class RootWarning {

    private static final String ROOT = "root";

    private RootWarning() {}

    /** Call it after writing to {@code directory}, even if that has failed. */
    static void print(Path directory, PrintWriter err) {
        if (ROOT.equals(System.getProperty("user.name")) && hasFilesOfRoot(directory)) {
            err.println("warning: files in the data directory belong to root. If the node runs as another user, run:"
                    + " chown -R USER: '" + directory.toAbsolutePath().normalize() + "/'");
        }
    }

    /** Every command that writes deeper in the directory also writes to its top level. */
    private static boolean hasFilesOfRoot(Path directory) {
        try {
            for (Path entry : FileTree.list(directory, "*")) {
                if (!entry.endsWith("lost+found")
                        && Files.getOwner(entry).getName().equals(ROOT)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            return Files.isDirectory(directory);
        }
    }
}
