package io.dsfm.ratis.support.disk;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists, copies and deletes directory trees. */
public final class FileTree {

    private FileTree() {}

    /** Copies the files of a tree, if it exists. */
    public static void copy(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            Path copy = to.resolve(from.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
    }

    /** Lists the entries of a directory whose names match, in no particular order. */
    public static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            entries.forEach(found::add);
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return found;
    }

    /** Lists the regular files of a tree, following symbolic links; none if the tree does not exist. */
    public static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.exists(root) ? Files.walk(root, FileVisitOption.FOLLOW_LINKS) : Stream.empty()) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    /** Deletes a directory, and its marker file last, so that whoever looks for the marker resumes an interrupted deletion. */
    public static void deleteMarked(Path directory, String marker) throws IOException {
        for (Path entry : list(directory, "*")) {
            if (!entry.endsWith(marker)) {
                delete(entry);
            }
        }
        delete(directory);
    }

    /** Whether a path is a user's directory. Another user could replace theirs with a link while it is being deleted. */
    public static boolean isDirectoryOf(UserPrincipal user, Path path) throws IOException {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                && Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(user);
    }

    /** Deletes a file or directory tree if it exists. Symbolic links are deleted, never followed. */
    public static void delete(Path root) throws IOException {
        try {
            if (Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
                for (Path entry : list(root, "*")) {
                    delete(entry);
                }
            }
            Files.delete(root);
        } catch (NoSuchFileException e) {
            // It never existed, or was deleted concurrently.
        }
    }
}
