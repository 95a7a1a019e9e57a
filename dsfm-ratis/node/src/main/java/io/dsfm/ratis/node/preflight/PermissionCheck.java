package io.dsfm.ratis.node.preflight;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
            Pattern.compile("log_inprogress_.*|word-given|log-synced|last-calls|vote-given|.*\\.lock|.*\\.results");

    private PermissionCheck() {}

    /** Fails on the first file in the data directory that lacks a required permission. */
    public static void require(NodeConfig config) throws ConfigException {
        try {
            require(config, config.dataDirectory().toRealPath());
        } catch (IOException e) {
            // Not a permission problem. The next reader of the files reports it.
        }
    }

    private static void require(NodeConfig config, Path path) throws ConfigException, IOException {
        boolean isDirectory = Files.isDirectory(path, NOFOLLOW_LINKS);
        boolean isUsable = hasPermission(path, isDirectory);
        // A file system's lost+found is readable only by root, and a file may have been deleted concurrently.
        if (!isUsable && !path.endsWith("lost+found") && Files.exists(path, NOFOLLOW_LINKS)) {
            throw refused(config, path);
        }
        if (isUsable && isDirectory) {
            for (Path entry : FileTree.list(path, "*")) {
                require(config, entry);
            }
        }
    }

    private static boolean hasPermission(Path path, boolean isDirectory) {
        if (!Files.isReadable(path)) {
            return false;
        }
        if (isDirectory) {
            return Files.isExecutable(path) && Files.isWritable(path);
        }
        boolean isWritten = WRITTEN.matcher(path.getFileName().toString()).matches();
        return !isWritten || Files.isWritable(path);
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
