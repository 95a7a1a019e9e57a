package io.dsfm.ratis.harness.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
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

    private record OpenFile(Path path, long inode, SimulatedDisk disk) {}

    private static final Map<FileChannel, OpenFile> FILES = Collections.synchronizedMap(new WeakHashMap<>());
    private static final Map<Path, SimulatedDisk> MOUNTS = new ConcurrentHashMap<>();
    private static final SimulatedDisk OF_PROCESS = new ProcessDisk();
    private static final OpenFile UNKNOWN = new OpenFile(Path.of(""), -1, OF_PROCESS);

    private static volatile @Nullable FileChannel journal;

    private SyncJournal() {}

    static void open(Path path) throws IOException {
        journal = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Puts the files that are opened below a directory from now on onto another disk than the process's. */
    public static void mount(Path directory, SimulatedDisk disk) {
        MOUNTS.put(directory, disk);
    }

    public static void unmount(Path directory) {
        MOUNTS.remove(directory);
    }

    private static SimulatedDisk diskOf(Path file) {
        for (Path directory = file; directory != null; directory = directory.getParent()) {
            SimulatedDisk mounted = MOUNTS.get(directory);
            if (mounted != null) {
                return mounted;
            }
        }
        return OF_PROCESS;
    }

    public static FileChannel open(Path path, OpenOption... options) throws IOException {
        boolean isNew = !Files.exists(path);
        FileChannel channel = FileChannel.open(path, options);
        long inode;
        try {
            inode = ((Number) Files.getAttribute(path, "unix:ino")).longValue();
        } catch (NoSuchFileException e) {
            return channel; // it is unlinked already, as with DELETE_ON_CLOSE
        }
        SimulatedDisk disk = diskOf(path);
        FILES.put(channel, new OpenFile(path, inode, disk));
        if (isNew) {
            // Inode numbers are reused, so earlier records may refer to a deleted file.
            disk.onSynced(inode, 0, 0);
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
        SimulatedDisk disk = FILES.getOrDefault(channel, UNKNOWN).disk();
        int room = disk.isFull() ? DiskControl.room(channel, position, bytes) : bytes.remaining();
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
        throw disk.onFull();
    }

    public static OutputStream newOutputStream(WritableByteChannel channel) {
        return channel instanceof FileChannel file ? new DiskOutputStream(file) : Channels.newOutputStream(channel);
    }

    public static void force(FileChannel channel, boolean withMetadata) throws IOException {
        OpenFile file = FILES.getOrDefault(channel, UNKNOWN);
        file.disk().beforeForce();
        // Read these first: the fsync may not cover concurrent writes.
        long size = channel.size();
        long position = channel.position();
        channel.force(withMetadata);
        // Position 0 means that only positional writes were used, so the whole file is durable.
        long durable = position == 0 ? size : position;
        file.disk().onSynced(file.inode(), durable, size);
        file.disk().afterForce(file.path(), durable);
    }

    public static int read(FileChannel channel, ByteBuffer bytes) throws IOException {
        FILES.getOrDefault(channel, UNKNOWN).disk().beforeRead();
        return channel.read(bytes);
    }

    public static int read(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
        FILES.getOrDefault(channel, UNKNOWN).disk().beforeRead();
        return channel.read(bytes, position);
    }

    public static long getUsableSpace(File file) {
        return diskOf(file.toPath()).usableBytes(file.getUsableSpace());
    }

    /** Takes its faults from the control file, and writes the journal. */
    private static final class ProcessDisk implements SimulatedDisk {
        @Override
        public boolean isFull() {
            return DiskControl.isFull();
        }

        @Override
        public IOException onFull() {
            return DiskControl.failure("No space left on device");
        }

        @Override
        public void beforeForce() throws IOException {
            DiskControl.beforeForce();
        }

        @Override
        public void onSynced(long inode, long position, long size) throws IOException {
            FileChannel open = journal;
            if (open == null) {
                throw new IllegalStateException("the agent has not started");
            }
            open.write(ByteBuffer.wrap((inode + " " + position + " " + size + "\n").getBytes(US_ASCII)));
        }
    }
}
