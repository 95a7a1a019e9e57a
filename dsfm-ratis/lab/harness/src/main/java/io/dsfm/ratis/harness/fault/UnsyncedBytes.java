package io.dsfm.ratis.harness.fault;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Simulates a power cut by discarding the data that a dead process wrote but did not fsync.
 *
 * <p>The node writes its files sequentially, so everything before the position of a file's last fsync is durable. The
 * rest is zeroed, and the file is truncated to its size at that fsync. A file that was never fsynced through a channel
 * becomes empty. That includes files such as the node's acknowledgement record, which is only valid until
 * the machine reboots anyway. Directory operations are treated as immediately durable, roughly as on a journaling file
 * system, so lost renames are not simulated.
 *
 * <p>A real power cut can produce every state that this class produces, and further ones.
 *
 * @param journal the agent's file, with one {@code inode position size} line per fsync
 */
record UnsyncedBytes(Path directory, Path journal) {

    private static final int SECTOR = 512;

    private record Synced(long position, long size) {}

    /** Drops all unsynced data, and describes the loss. The process must be dead. */
    String drop() throws IOException {
        return drop(sector -> false);
    }

    /**
     * Drops a random subset of the unsynced sectors, since a disk may persist them in any order. A file that was never
     * fsynced through a channel is dropped entirely, because its content is not valid after a reboot.
     */
    String tear(Random random) throws IOException {
        double share = random.nextDouble();
        return drop(sector -> random.nextDouble() < share);
    }

    private String drop(LongPredicate isKept) throws IOException {
        Map<Long, Synced> syncs = readJournal();
        long droppedBytes = 0;
        int droppedFiles = 0;
        StringBuilder left = new StringBuilder();
        List<Path> files;
        try (Stream<Path> walk = Files.walk(directory)) {
            files = walk.filter(Files::isRegularFile).toList();
        }
        for (Path file : files) {
            long inode = ((Number) Files.getAttribute(file, "unix:ino")).longValue();
            Synced synced = syncs.getOrDefault(inode, new Synced(0, 0));
            long bytes = drop(file, synced, synced.size() == 0 ? sector -> false : isKept);
            if (bytes > 0) {
                droppedBytes += bytes;
                droppedFiles++;
            }
            long size = Files.size(file);
            left.append(inode).append(' ').append(size).append(' ').append(size).append('\n');
        }
        // The surviving data is now durable, so the next power cut must keep it.
        Files.writeString(journal, left, US_ASCII, StandardOpenOption.APPEND);
        return droppedBytes + " bytes of " + droppedFiles + " files";
    }

    private static long drop(Path file, Synced synced, LongPredicate isKept) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long size = channel.size();
            long from = Math.min(synced.position(), size);
            long end = Math.min(size, synced.size());
            long dropped = 0;
            ByteBuffer sector = ByteBuffer.allocate(SECTOR);
            for (long at = from; at < size; at = (at / SECTOR + 1) * SECTOR) {
                int length = (int) Math.min(SECTOR - at % SECTOR, size - at);
                int written = read(channel, sector.clear().limit(length), at);
                if (written == 0) {
                    continue; // preallocated
                }
                if (isKept.test(at / SECTOR)) {
                    end = Math.max(end, at + length);
                } else {
                    dropped += written;
                    channel.write(ByteBuffer.allocate(length), at);
                }
            }
            if (end < size) {
                channel.truncate(end);
                dropped = Math.max(dropped, size - end);
            }
            return dropped;
        }
    }

    /** Fills the buffer and returns the number of non-zero bytes. */
    private static int read(FileChannel channel, ByteBuffer bytes, long at) throws IOException {
        while (bytes.hasRemaining() && channel.read(bytes, at + bytes.position()) > 0) {}
        int written = 0;
        for (int i = 0; i < bytes.limit(); i++) {
            written += bytes.get(i) == 0 ? 0 : 1;
        }
        return written;
    }

    private Map<Long, Synced> readJournal() throws IOException {
        Map<Long, Synced> syncs = new HashMap<>();
        if (!Files.exists(journal)) {
            throw new IOException("the node has recorded no syncs, so nothing can be dropped: journal=" + journal);
        }
        for (String line : Files.readAllLines(journal, US_ASCII)) {
            long[] numbers =
                    Stream.of(line.split(" ")).mapToLong(Long::parseLong).toArray();
            if (numbers[0] < 0) {
                throw new IOException(
                        "a file was fsynced, but the agent did not see it being opened: journal=" + journal);
            }
            syncs.put(numbers[0], new Synced(numbers[1], numbers[2]));
        }
        return syncs;
    }
}
