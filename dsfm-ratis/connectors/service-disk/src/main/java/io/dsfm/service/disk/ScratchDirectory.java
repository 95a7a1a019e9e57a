package io.dsfm.service.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private directory of files that is deleted on close. Its process holds a lock on a file in it. After a crash, the
 * next process that creates such a directory in the same parent finds the lock free, and deletes the old one.
 */
final class ScratchDirectory implements AutoCloseable {

    static final String LOCK_FILE = "dsfm.lock";

    private static final Logger LOG = LoggerFactory.getLogger(ScratchDirectory.class);
    private static final Pattern NAME = Pattern.compile("dsfm-disk-[0-9]+-[0-9]+-[0-9]+");

    /**
     * Marks this process's directories in all class loaders. They are never probed, because closing any descriptor of a
     * file releases the process's POSIX lock on it. The start time is needed because containers reuse process ids.
     */
    private static final String OWN_PREFIX =
            "dsfm-disk-" + ProcessHandle.current().pid() + "-"
                    + ProcessHandle.current()
                            .info()
                            .startInstant()
                            .map(Instant::toEpochMilli)
                            .orElse(0L) + "-";

    private final Path path;
    private final FileChannel lock;

    private ScratchDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /** Creates a directory in {@code parent}, and deletes those that dead processes of the same user have left there. */
    static ScratchDirectory create(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        // Before the directory is created, because the leftovers may have filled the disk. An empty file needs no
        // block.
        Path probe = Files.createTempFile(parent, OWN_PREFIX, ".owner");
        UserPrincipal user = Files.getOwner(probe);
        Files.delete(probe);
        deleteAbandoned(parent, user);

        Path path = Files.createTempDirectory(parent, OWN_PREFIX);
        Path unnamed = path.resolve(LOCK_FILE + ".new");
        FileChannel lock = null;
        try {
            // The file gets its name only once it is locked, or another process could take it for abandoned.
            lock = FileChannel.open(unnamed, CREATE_NEW, WRITE);
            if (lock.tryLock() == null) {
                throw new IOException("cannot lock " + unnamed);
            }
            Files.move(unnamed, path.resolve(LOCK_FILE), StandardCopyOption.ATOMIC_MOVE);
            return new ScratchDirectory(path, lock);
        } catch (IOException e) {
            if (lock != null) {
                lock.close();
            }
            delete(path);
            throw e;
        }
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
        try (lock) {
            deleteContent(path);
            lock.close();
            delete(path);
        } catch (NoSuchFileException e) {
            LOG.debug("the disk engine's files are already deleted: directory={}", path);
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn(
                    "cannot delete the disk engine's files, the next start will retry: directory={}, {}",
                    path,
                    e.toString());
        }
    }

    private static void deleteAbandoned(Path parent, UserPrincipal user) {
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(parent, ScratchDirectory::isOfOtherProcess)) {
            siblings.forEach(sibling -> deleteIfAbandoned(sibling, user));
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("cannot look for files of earlier disk instances: directory={}, {}", parent, e.toString());
        }
    }

    private static boolean isOfOtherProcess(Path path) {
        String name = path.getFileName().toString();
        return NAME.matcher(name).matches()
                && !name.startsWith(OWN_PREFIX)
                && Files.isDirectory(path, NOFOLLOW_LINKS)
                && Files.isRegularFile(path.resolve(LOCK_FILE), NOFOLLOW_LINKS);
    }

    private static void deleteIfAbandoned(Path directory, UserPrincipal user) {
        try {
            // Another user could replace their directory with a link while it is being deleted.
            if (!Files.getOwner(directory, NOFOLLOW_LINKS).equals(user)) {
                return;
            }
            try (FileChannel lock = FileChannel.open(directory.resolve(LOCK_FILE), WRITE, NOFOLLOW_LINKS)) {
                if (lock.tryLock() == null) {
                    return;
                }
                deleteContent(directory);
            }
            delete(directory);
            LOG.info("deleted the files of a disk instance that was not shut down: directory={}", directory);
        } catch (OverlappingFileLockException | NoSuchFileException e) {
            LOG.debug("another instance is deleting abandoned files: directory={}", directory);
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("cannot delete the files of an earlier disk instance: directory={}, {}", directory, e.toString());
        }
    }

    /** Keeps the lock file, so that an interrupted deletion is resumed by the next process. */
    private static void deleteContent(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, file -> !file.endsWith(LOCK_FILE))) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        deleteContent(directory);
        Files.deleteIfExists(directory.resolve(LOCK_FILE));
        Files.deleteIfExists(directory);
    }
}
