package io.dsfm.ratis.cli.common;

import io.dsfm.ratis.config.DurableFile;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A file that a command writes. It is written under a temporary name and replaces an existing file only when complete.
 * Symbolic links are followed, never replaced. Pipes, devices and file descriptors are written in place.
 *
 * <p>Threading: not thread-safe.
 */
public final class OutputFile implements AutoCloseable {

    private final Path file;
    private final @Nullable Path temporary;
    private final OutputStream out;

    private OutputFile(OutputTarget target, boolean isPrivate) throws IOException {
        file = target.path();
        if (target.kind() == OutputTarget.Kind.FILE) {
            String mark = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
            temporary = file.resolveSibling(file.getFileName() + "." + mark + ".part");
            out = new BufferedOutputStream(create(temporary, isPrivate));
        } else {
            temporary = null;
            out = new BufferedOutputStream(target.openInPlace());
        }
    }

    private static OutputStream create(Path path, boolean isPrivate) throws IOException {
        boolean isPosix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        FileAttribute<?> ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        return Channels.newOutputStream(
                isPrivate && isPosix
                        ? Files.newByteChannel(path, options, ownerOnly)
                        : Files.newByteChannel(path, options));
    }

    /** Opens a file with the default permissions. */
    public static OutputFile open(OutputTarget target) throws IOException {
        return new OutputFile(target, false);
    }

    /** Opens a file that only its owner can read. */
    public static OutputFile openPrivate(OutputTarget target) throws IOException {
        return new OutputFile(target, true);
    }

    public static void write(Path file, String text) throws IOException {
        try (OutputFile output = open(OutputTarget.of(file))) {
            output.out.write(text.getBytes(StandardCharsets.UTF_8));
            output.finish();
        }
    }

    /**
     * Checks a path before a long run, so that a typo does not waste the run.
     *
     * @param file the value of the option, or null if it was not given
     * @throws IllegalArgumentException if the file cannot be written
     */
    public static void requireWritable(String option, @Nullable Path file) {
        if (file != null && !isWritable(file)) {
            throw new IllegalArgumentException(
                    "invalid value: " + option + "=" + file + ", accepted: a file in an existing, writable directory");
        }
    }

    private static boolean isWritable(Path file) {
        try {
            OutputTarget target = OutputTarget.of(file);
            return switch (target.kind()) {
                case FILE -> Files.isWritable(target.path().getParent());
                case STREAM -> Files.isWritable(target.path());
                case STANDARD_OUTPUT -> true;
            };
        } catch (IOException e) {
            return false;
        }
    }

    public OutputStream out() {
        return out;
    }

    /** Returns the temporary file, which can be read back, or null if the target is written in place. */
    public @Nullable Path temporary() {
        return temporary;
    }

    /** Fsyncs the file and moves it into place. */
    public void finish() throws IOException {
        out.close();
        if (temporary != null) {
            DurableFile.force(temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.force(file.getParent());
        }
    }

    /** Deletes the new file unless {@link #finish} was called. */
    @Override
    public void close() throws IOException {
        try {
            out.close(); // fails if the disk is full
        } finally {
            if (temporary != null) {
                Files.deleteIfExists(temporary);
            }
        }
    }
}
