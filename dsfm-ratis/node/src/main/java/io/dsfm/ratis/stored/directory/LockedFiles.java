package io.dsfm.ratis.stored.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Opens each lock file at most once in this process. POSIX drops a process's lock when it closes any descriptor of the
 * file, so a second node that merely tried the lock would unlock the first node's directory.
 *
 * <p>Threading: thread-safe.
 */
final class LockedFiles {

    private static final Map<Object, FileChannel> OPEN = new HashMap<>();

    private LockedFiles() {}

    /** Opens the file, or returns null if this process has it open already. */
    static synchronized @Nullable FileChannel open(Path file, OpenOption... options) throws IOException {
        OPEN.values().removeIf(channel -> !channel.isOpen());
        if (OPEN.containsKey(identity(file))) {
            return null;
        }
        FileChannel channel = FileChannel.open(file, options);
        OPEN.put(identity(file), channel);
        return channel;
    }

    static boolean tryLock(FileChannel channel, boolean isShared) throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, isShared) != null;
        } catch (OverlappingFileLockException e) {
            return false; // held within this process
        }
    }

    private static Object identity(Path file) throws IOException {
        try {
            Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
            return key == null ? file.toRealPath() : key;
        } catch (NoSuchFileException e) {
            return file;
        }
    }
}
