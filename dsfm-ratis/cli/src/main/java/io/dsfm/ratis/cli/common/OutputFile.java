package io.dsfm.ratis.cli.common;

import io.dsfm.ratis.config.DurableFile;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file that a command writes. It is written under a temporary name and replaces an existing file only when complete.
 * Symbolic links are followed, never replaced. Pipes, devices and file descriptors are written in place.
 *
 * <p>The temporary file is locked while it is written. If its command is killed, a later one that writes to the same
 * directory deletes it.
 *
 * <p>Threading: not thread-safe.
 */
public final class OutputFile implements AutoCloseable {

    private static final Pattern TEMPORARY = Pattern.compile("(.+)\\.dsfm-[0-9a-f]{8}\\.part");
    /** Protects the output of another command that has closed its file, or whose lock does not reach this machine. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    private final Path file;
    private final @Nullable Path temporary;
    private final OutputStream out;

    private OutputFile(OutputTarget target, boolean isPrivate) throws IOException {
        file = target.path();
        if (target.kind() == OutputTarget.Kind.FILE) {
            deleteAbandoned(file);
            String mark = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
            temporary = file.resolveSibling(file.getFileName() + ".dsfm-" + mark + ".part");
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
        FileChannel channel =
                isPrivate && isPosix ? FileChannel.open(path, options, ownerOnly) : FileChannel.open(path, options);
        boolean unused = tryLock(channel); // where locks fail, they also fail for a command that would delete the file
        return Channels.newOutputStream(channel);
    }

    /** Locks a byte beyond the content, because Windows denies reads of locked bytes. */
    private static boolean tryLock(FileChannel channel) {
        try {
            return channel.tryLock(Long.MAX_VALUE - 1, 1, false) != null;
        } catch (IOException | OverlappingFileLockException e) {
            return false;
        }
    }

    private static void deleteAbandoned(Path target) {
        for (File sibling :
                Objects.requireNonNullElse(target.getParent().toFile().listFiles(), new File[0])) {
            Matcher name = TEMPORARY.matcher(sibling.getName());
            if (name.matches() && sibling.isFile()) {
                boolean isOld = System.currentTimeMillis() - sibling.lastModified() > ABANDONED_AFTER.toMillis();
                if (isOld || target.endsWith(name.group(1))) {
                    deleteUnlessLocked(sibling.toPath());
                }
            }
        }
    }

    private static void deleteUnlessLocked(Path part) {
        try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (tryLock(channel)) {
                Files.delete(part);
            }
        } catch (IOException e) {
            // Another command has deleted it first, or it belongs to another user.
        }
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
