package io.dsfm.ratis.harness.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Replacements for file operations that record each fsync and apply injected faults.
 *
 * <p>The journal gets an {@code inode position size} line per fsync, and {@code inode 0 0} per new file. The line is
 * written after the fsync and before the call returns. A process killed in between has synced more than the journal
 * shows, but cannot have acknowledged that data.
 *
 * <p>Threading: any thread.
 */
public final class SyncJournal {

    private static final Map<FileChannel, Long> INODES = Collections.synchronizedMap(new WeakHashMap<>());
    private static final long UNKNOWN = -1;

    private static volatile @Nullable FileChannel journal;

    private SyncJournal() {}

    static void open(Path path) throws IOException {
        journal = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    public static FileChannel open(Path path, OpenOption... options) throws IOException {
        boolean isNew = !Files.exists(path);
        FileChannel channel = FileChannel.open(path, options);
        long inode = ((Number) Files.getAttribute(path, "unix:ino")).longValue();
        INODES.put(channel, inode);
        if (isNew) {
            // Inode numbers are reused, so earlier records may refer to a deleted file.
            record(inode, 0, 0);
        }
        return channel;
    }

    public static int write(FileChannel channel, ByteBuffer bytes) throws IOException {
        return write(channel, bytes, channel.position(), channel::write);
    }

    public static int write(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
        return write(channel, bytes, position, piece -> channel.write(piece, position));
    }

    private interface Write {
        int write(ByteBuffer bytes) throws IOException;
    }

    private static int write(FileChannel channel, ByteBuffer bytes, long position, Write write) throws IOException {
        int room = DiskControl.room(channel, position, bytes);
        if (room == bytes.remaining()) {
            return write.write(bytes);
        }
        int limit = bytes.limit();
        bytes.limit(bytes.position() + room);
        try {
            write.write(bytes);
        } finally {
            bytes.limit(limit);
        }
        throw DiskControl.failure("No space left on device");
    }

    public static OutputStream newOutputStream(WritableByteChannel channel) {
        return channel instanceof FileChannel file ? new DiskOutputStream(file) : Channels.newOutputStream(channel);
    }

    public static void force(FileChannel channel, boolean withMetadata) throws IOException {
        DiskControl.beforeForce();
        // Read these first: the fsync may not cover concurrent writes.
        long size = channel.size();
        long position = channel.position();
        channel.force(withMetadata);
        // Position 0 means that only positional writes were used, so the whole file is durable.
        record(INODES.getOrDefault(channel, UNKNOWN), position == 0 ? size : position, size);
    }

    private static void record(long inode, long position, long size) throws IOException {
        FileChannel open = journal;
        if (open == null) {
            throw new IllegalStateException("the agent has not started");
        }
        open.write(ByteBuffer.wrap((inode + " " + position + " " + size + "\n").getBytes(US_ASCII)));
    }
}
