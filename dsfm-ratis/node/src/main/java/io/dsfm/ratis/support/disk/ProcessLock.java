package io.dsfm.ratis.support.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A lock on a file, which shows that its owner is alive. Unlike a process id, it means the same in every container.
 *
 * <p>Threading: any thread.
 */
public final class ProcessLock implements Closeable {
    /** The name of the file whose lock stands for its directory. */
    public static final String FILE = "dsfm.lock";

    /** These files are not opened again, because closing any descriptor of a file releases the process's POSIX lock. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path file;
    private final FileChannel channel;

    private ProcessLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** Locks a file, which is created if necessary. Returns null if this or another process holds the lock. */
    public static synchronized @Nullable ProcessLock tryLock(Path directory, String name) throws IOException {
        Path file = directory.toRealPath().resolve(name);
        if (HELD.contains(file)) {
            return null;
        }
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        ProcessLock lock = null;
        try {
            if (channel.tryLock() != null) {
                HELD.add(file);
                lock = new ProcessLock(file, channel);
            }
            return lock;
        } catch (OverlappingFileLockException e) {
            return null; // another class loader holds it
        } finally {
            if (lock == null) {
                channel.close();
            }
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (channel.isOpen()) {
            channel.close();
            HELD.remove(file);
        }
    }
}
