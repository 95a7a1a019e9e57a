package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.ProcessLock;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One node's subdirectory of the disk engine's {@code directory}, locked by this process.
 *
 * <pre>
 * dsfm-node-ID/dsfm.lock   locked while the node runs
 *              owner       the {@link Owner}; its modification time is when the node last ran
 *              dsfm-*      the engine's databases and checkpoints
 * </pre>
 */
record EngineDirectory(Path path, ProcessLock lock) implements Closeable {
    static final String PREFIX = "dsfm-node-";
    static final String OWNER_FILE = "owner";

    /**
     * The node that a directory belongs to.
     *
     * @param location where the data directory is stored, according to the mount table
     * @param retention how long the directory is kept while the node does not run
     */
    record Owner(Path dataDirectory, String location, Duration retention) {

        /** Returns null if the directory has no readable owner. */
        static @Nullable Owner of(Path directory) {
            try {
                List<String> lines = Files.readAllLines(directory.resolve(OWNER_FILE));
                return lines.size() < 3
                        ? null
                        : new Owner(
                                Path.of(lines.get(0)), lines.get(1), Duration.ofMillis(Long.parseLong(lines.get(2))));
            } catch (IOException | IllegalArgumentException e) {
                return null;
            }
        }

        void writeTo(Path directory) throws IOException {
            String text = dataDirectory + "\n" + location + "\n" + retention.toMillis() + "\n";
            DurableFile.write(directory, OWNER_FILE, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    static Path newIn(Path parent) {
        return parent.resolve(PREFIX + UUID.randomUUID());
    }

    /** Returns null if the directory is missing, is in use, or belongs to another user. */
    static @Nullable EngineDirectory tryLock(Path path, UserPrincipal user) throws IOException {
        ProcessLock lock = FileTree.isDirectoryOf(user, path) ? ProcessLock.tryLock(path, ProcessLock.FILE) : null;
        return lock == null ? null : new EngineDirectory(path, lock);
    }

    /** Creates or reopens a directory. Returns null if it is another node's, as for a copy of that node's data. */
    static @Nullable EngineDirectory tryClaim(Path path, Owner owner, UserPrincipal user) throws IOException {
        Owner earlier = Owner.of(path);
        if (earlier != null && !earlier.dataDirectory().equals(owner.dataDirectory())) {
            return null;
        }
        if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
            createPrivate(path);
            DurableFile.force(Objects.requireNonNull(path.getParent()));
        }
        EngineDirectory claimed = tryLock(path, user);
        if (claimed != null && !owner.equals(Owner.of(path))) {
            try {
                owner.writeTo(path);
            } catch (IOException e) {
                claimed.close();
                throw e;
            }
        }
        return claimed;
    }

    private static void createPrivate(Path path) throws IOException {
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createDirectory(
                    path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else {
            Files.createDirectory(path);
        }
    }

    static boolean hasExpired(Path directory, Owner owner) throws IOException {
        Instant lastRun =
                Files.getLastModifiedTime(directory.resolve(OWNER_FILE)).toInstant();
        return lastRun.plus(owner.retention()).isBefore(Instant.now());
    }

    void renew() throws IOException {
        Files.setLastModifiedTime(path.resolve(OWNER_FILE), FileTime.from(Instant.now()));
    }

    boolean isEmpty() throws IOException {
        return FileTree.list(path, "dsfm-*").isEmpty();
    }

    void delete() throws IOException {
        for (Path tables : FileTree.list(path, "dsfm-*")) {
            FileTree.delete(tables);
        }
        // Renamed before the lock file goes, so that an owner that starts meanwhile does not continue in it.
        FileTree.deleteMarked(Files.move(path, newIn(Objects.requireNonNull(path.getParent()))), OWNER_FILE);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
