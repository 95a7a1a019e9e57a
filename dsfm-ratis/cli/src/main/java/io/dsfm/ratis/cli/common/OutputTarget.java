package io.dsfm.ratis.cli.common;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.regex.Pattern;

/**
 * Where an output path leads once its symbolic links are followed.
 *
 * @param path the end of the chain of links; for an inherited file descriptor, its entry in {@code /proc} or
 *     {@code /dev/fd}
 */
public record OutputTarget(Kind kind, Path path) {

    /** As in Linux. */
    private static final int LINKS_MAX = 40;

    private static final Pattern DESCRIPTORS =
            Pattern.compile("/dev/fd|/proc/" + ProcessHandle.current().pid() + "(/task/[0-9]+)?/fd");

    /** How a target must be written. */
    public enum Kind {
        /** A regular file or a new name, which can be replaced atomically. */
        FILE,
        /** A pipe, a device or an inherited file descriptor, which must be written in place. */
        STREAM,
        /** This process's standard output, where the command must then print nothing else. */
        STANDARD_OUTPUT
    }

    /**
     * Resolves a path. A dangling link leads to the file that it names.
     *
     * @throws IOException if the path leads to a directory, into a missing directory, or in a circle
     */
    public static OutputTarget of(Path given) throws IOException {
        Path path = given.toAbsolutePath();
        for (int links = 0; links <= LINKS_MAX; links++) {
            Path parent = path.getParent();
            if (parent == null || Files.isDirectory(path)) {
                throw refused(given, "it is a directory; accepted: a file, a pipe or a device");
            }
            if (!Files.isDirectory(parent)) {
                throw refused(given, "there is no directory " + parent);
            }
            Path directory = parent.toRealPath();
            path = directory.resolve(path.getFileName());
            if (DESCRIPTORS.matcher(directory.toString()).matches()) {
                return descriptor(given, path);
            }
            if (!Files.isSymbolicLink(path)) {
                return new OutputTarget(
                        Files.isRegularFile(path) || !Files.exists(path) ? Kind.FILE : Kind.STREAM, path);
            }
            path = directory.resolve(Files.readSymbolicLink(path));
        }
        throw refused(given, "its symbolic links form a loop");
    }

    /** A descriptor that the shell did not open for us may be one of the JVM's jars, so it must be open for writing. */
    private static OutputTarget descriptor(Path given, Path entry) throws IOException {
        if (entry.endsWith("1")) {
            return new OutputTarget(Kind.STANDARD_OUTPUT, entry);
        }
        if (!Files.exists(entry, LinkOption.NOFOLLOW_LINKS)
                || !Files.getPosixFilePermissions(entry, LinkOption.NOFOLLOW_LINKS)
                        .contains(PosixFilePermission.OWNER_WRITE)) {
            throw refused(given, "file descriptor " + entry.getFileName() + " is not open for writing");
        }
        return new OutputTarget(Kind.STREAM, entry);
    }

    private static IOException refused(Path given, String reason) {
        return new FileSystemException(given.toString(), null, reason);
    }

    public boolean isStandardOutput() {
        return kind == Kind.STANDARD_OUTPUT;
    }

    /** Opens the target without a temporary file. A named pipe blocks until it has a reader. */
    public OutputStream openInPlace() throws IOException {
        return switch (kind) {
            case STANDARD_OUTPUT -> StandardOutput.bytes();
            case FILE -> Files.newOutputStream(path);
            // The shell has already truncated a redirected file, unless the user asked to append to it.
            case STREAM ->
                Files.newOutputStream(
                        path, Files.isRegularFile(path) ? StandardOpenOption.APPEND : StandardOpenOption.WRITE);
        };
    }
}
