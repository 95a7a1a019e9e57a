package io.dsfm.ratis.support.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Frees a large deleted file a few megabytes at a time. A file system frees a whole file in one journal commit, and
 * every fsync of the log waits for that commit: for half a second per gigabyte, if the disk discards freed blocks.
 *
 * <p>Truncation would cut off a backup or a replay that is still reading the file, so it starts only if nothing else has
 * the file open or linked. Linux shows that for the processes that this one may inspect. DSFM's other processes declare
 * it by opening the file with {@link #openForReading}. On other systems, the file is left whole.
 *
 * <p>Threading: one thread at a time.
 */
public final class StepwiseTruncation {

    /** Freeing this much takes about as long as an fsync. */
    static final int STEP_BYTES = 8 << 20;

    private static final Path PROCESSES = Path.of("/proc");

    private final FileChannel channel;

    /** How Linux names the file in a process's descriptors once it is deleted. */
    private final Path deletedName;

    private final Object fileKey;

    private StepwiseTruncation(FileChannel channel, Path deletedName, Object fileKey) {
        this.channel = channel;
        this.deletedName = deletedName;
        this.fileKey = fileKey;
    }

    /** Opens a file that is about to be deleted. Returns null if it is small, or cannot be truncated safely. */
    static @Nullable StepwiseTruncation of(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        boolean isSuitable = attributes.size() > STEP_BYTES
                && Files.isDirectory(PROCESSES.resolve("self/fd"))
                && Files.isWritable(file);
        if (!isSuitable) {
            return null;
        }
        Path deletedName = Path.of(file.getFileName() + " (deleted)");
        return new StepwiseTruncation(
                FileChannel.open(file, StandardOpenOption.WRITE), deletedName, attributes.fileKey());
    }

    /**
     * Opens a file with a shared lock, which keeps a running node from truncating it. The lock ends when this process
     * closes any channel to the file.
     */
    public static FileChannel openForReading(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            channel.tryLock(0, Long.MAX_VALUE, true);
        } catch (IOException | OverlappingFileLockException e) {
            // The file system has no locks, or this process already holds one.
        }
        return channel;
    }

    /** The open file, which the caller must close. */
    FileChannel channel() {
        return channel;
    }

    /** Empties the file unless it is in use, leaving the disk idle for half of the time. */
    void run() throws IOException {
        if (!isUnused()) {
            return;
        }
        for (long size = channel.size(); size > 0; ) {
            long startNanos = System.nanoTime();
            size = Math.max(0, size - STEP_BYTES);
            channel.truncate(size);
            channel.force(true);
            LockSupport.parkNanos(System.nanoTime() - startNanos);
        }
    }

    /** A file without a name cannot be opened again, so the answer stays true. */
    private boolean isUnused() throws IOException {
        long uses = FileTree.list(PROCESSES, "[0-9]*").stream()
                .mapToLong(this::unlinkedUsesBy)
                .sum();
        if (uses != 1) { // the one is this object's channel
            return false;
        }
        try (FileLock lock = channel.tryLock()) {
            return lock != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    /** Counts a process's descriptors of the file, provided that no name is left for it. */
    private long unlinkedUsesBy(Path process) {
        try {
            return FileTree.list(process.resolve("fd"), "*").stream()
                    .filter(this::isUnlinkedUse)
                    .count();
        } catch (IOException e) {
            return 0; // the process has exited, or belongs to another user
        }
    }

    private boolean isUnlinkedUse(Path descriptor) {
        try {
            // The name comes first: reading the attributes of an unrelated file could block on its file system.
            return Files.readSymbolicLink(descriptor).endsWith(deletedName)
                    && fileKey.equals(Files.readAttributes(descriptor, BasicFileAttributes.class)
                            .fileKey())
                    && Files.getAttribute(descriptor, "unix:nlink").equals(0);
        } catch (IOException e) {
            return false; // closed meanwhile
        }
    }
}
