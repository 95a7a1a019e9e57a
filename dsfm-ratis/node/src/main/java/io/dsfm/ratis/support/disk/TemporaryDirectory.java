package io.dsfm.ratis.support.disk;

import io.dsfm.statemachine.internal.MachineDirectories;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A private directory in {@code java.io.tmpdir}, which is deleted on close. After a crash, the next process that creates one
 * finds the lock free, and deletes the old directory. The disk engine names and locks its directories in the same way.
 *
 * <p>Threading: any thread.
 */
public final class TemporaryDirectory implements Closeable {
    private static final Pattern NAME = Pattern.compile("dsfm-[a-z-]+(-[0-9]+-[0-9]+-)[0-9]+");

    /** Marks this process's directories in all class loaders. They are never probed, which would release their locks. */
    private static final String PROCESS = "-" + ProcessHandle.current().pid() + "-"
            + ProcessHandle.current()
                    .info()
                    .startInstant()
                    .map(Instant::toEpochMilli)
                    .orElse(0L) + "-";

    private final Path root;
    private final @Nullable ProcessLock lock;

    private TemporaryDirectory(Path root, @Nullable ProcessLock lock) {
        this.root = root;
        this.lock = lock;
    }

    /** Creates an empty directory. {@code purpose} is part of its name, and has lowercase letters and hyphens. */
    public static TemporaryDirectory create(String purpose) throws IOException {
        return create(Path.of(System.getProperty("java.io.tmpdir")), purpose);
    }

    static TemporaryDirectory create(Path parent, String purpose) throws IOException {
        Path root = Files.createTempDirectory(parent, "dsfm-" + purpose + PROCESS);
        // The file gets its name only once it is locked, or another process could take the directory for abandoned.
        String unnamed = ProcessLock.FILE + ".new";
        ProcessLock lock = null;
        try {
            lock = ProcessLock.tryLock(root, unnamed);
            Files.move(root.resolve(unnamed), root.resolve(ProcessLock.FILE), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            // On a file system without locks, the directory is only deleted on close.
        }
        TemporaryDirectory directory = new TemporaryDirectory(root, lock);
        try {
            deleteAbandoned(parent, Files.getOwner(root));
            Files.createDirectory(directory.path());
            return directory;
        } catch (IOException e) {
            directory.close();
            throw e;
        }
    }

    /** Deletes the on-disk states that killed processes have left in {@code java.io.tmpdir}. A later call retries any that fail. */
    public static void deleteAbandonedMachines() {
        Path parent = Path.of(System.getProperty("java.io.tmpdir"));
        String[] machines = parent.toFile().list((unused, name) -> name.startsWith(MachineDirectories.PREFIX));
        try {
            if (machines != null && machines.length > 0) {
                create(parent, "cleanup").close(); // its owner tells which directories are this user's
            }
        } catch (IOException | UncheckedIOException e) {
            // The directory is full or not writable, which whoever needs it reports.
        }
    }

    /** Deletes the directories that a user's dead processes have left in {@code parent}. A later call retries any that fail. */
    public static void deleteAbandoned(Path parent, UserPrincipal user) {
        for (String name : Objects.requireNonNullElse(parent.toFile().list(), new String[0])) {
            Matcher parts = NAME.matcher(name);
            if (parts.matches() && !parts.group(1).equals(PROCESS)) {
                deleteIfAbandoned(parent.resolve(name), user);
            }
        }
    }

    private static void deleteIfAbandoned(Path directory, UserPrincipal user) {
        try {
            if (FileTree.isDirectoryOf(user, directory) && Files.exists(directory.resolve(ProcessLock.FILE))) {
                try (ProcessLock free = ProcessLock.tryLock(directory, ProcessLock.FILE)) {
                    if (free != null) {
                        FileTree.deleteMarked(directory, ProcessLock.FILE);
                    }
                }
            }
        } catch (IOException e) {
            // Another process is deleting it too.
        }
    }

    /** The directory for the caller's files. The caller may delete it and create it again. */
    public Path path() {
        return root.resolve("files");
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            FileTree.delete(path());
        }
        try {
            FileTree.delete(root);
        } catch (DirectoryNotEmptyException e) {
            // Another process has locked it meanwhile, in order to delete it.
        }
    }
}
