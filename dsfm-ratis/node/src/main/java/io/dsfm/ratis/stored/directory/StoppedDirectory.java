package io.dsfm.ratis.stored.directory;

import static java.nio.file.StandardOpenOption.READ;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node from starting while its data directory is being read. Writes nothing, so it works on a read-only mount.
 *
 * <p>Threading: thread-safe.
 */
public final class StoppedDirectory implements Closeable {

    /** Null if the directory has no lock file, as in some copies. */
    private final @Nullable FileChannel lock;

    private StoppedDirectory(@Nullable FileChannel lock) {
        this.lock = lock;
    }

    /** Locks a directory; returns empty if a node is running on it. */
    public static Optional<StoppedDirectory> hold(Path directory) throws IOException {
        Path file = directory.resolve(DataDirectory.LOCK_FILE);
        if (!Files.exists(file)) {
            return Optional.of(new StoppedDirectory(null));
        }
        FileChannel channel = LockedFiles.open(file, READ);
        if (channel == null) {
            return Optional.empty();
        }
        boolean isHeld = false;
        try {
            isHeld = LockedFiles.tryLock(channel, true); // a shared lock needs no write access
        } finally {
            if (!isHeld) {
                channel.close();
            }
        }
        return isHeld ? Optional.of(new StoppedDirectory(channel)) : Optional.empty();
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
    }
}
