package io.dsfm.ratis.preflight;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.NodeConfig;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.regex.Pattern;

/**
 * Checks at startup that the node has permission to read its files and to write those that it modifies. Otherwise
 * intact files that another user copied or restored would be reported as damaged or missing.
 */
public final class PermissionCheck {

    /**
     * The files that a node modifies in place. Others are only read or deleted, and deletion depends on the directory.
     */
    private static final Pattern WRITTEN =
            Pattern.compile("log_inprogress_.*|word-given|vote-given|.*\\.lock|.*\\.results");

    private PermissionCheck() {}

    /** Fails on the first file in the data directory that lacks a required permission. */
    public static void require(NodeConfig config) throws ConfigException {
        Path[] denied = new Path[1];
        try {
            Files.walkFileTree(config.dataDirectory().toRealPath(), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                    boolean isAccessible = Files.isReadable(directory)
                            && Files.isExecutable(directory)
                            && (Files.isWritable(directory) || isLostAndFound(directory));
                    return check(directory, isAccessible);
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    return check(file, isUsable(file));
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) {
                    // The file may have been deleted concurrently. If it still exists, a permission is missing.
                    return check(file, !Files.exists(file) || isLostAndFound(file));
                }

                private FileVisitResult check(Path path, boolean isUsable) {
                    denied[0] = isUsable ? null : path;
                    return isUsable ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
                }
            });
        } catch (IOException e) {
            return; // not a permission problem; the next reader of the files reports it
        }
        if (denied[0] != null) {
            throw refused(config, denied[0]);
        }
    }

    private static boolean isUsable(Path file) {
        boolean isWritten = WRITTEN.matcher(String.valueOf(file.getFileName())).matches();
        return Files.isReadable(file) && (!isWritten || Files.isWritable(file));
    }

    /** A file system's {@code lost+found} directory is readable only by root. */
    private static boolean isLostAndFound(Path directory) {
        return directory.endsWith("lost+found");
    }

    private static ConfigException refused(NodeConfig config, Path path) {
        String user = System.getProperty("user.name");
        return new ConfigException(
                new Problem(
                        "node " + config.node() + " of group " + config.group(),
                        "data-directory",
                        "user " + user + " has no permission for " + path + ownerClause(path),
                        "files that the node's user can read and write; fix the owner or mode, the data itself need not change"));
    }

    private static String ownerClause(Path path) {
        try {
            return ", which belongs to " + Files.getOwner(path).getName();
        } catch (IOException | UnsupportedOperationException e) {
            return "";
        }
    }
}
