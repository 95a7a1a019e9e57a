package io.dsfm.ratis.harness.fault;

import io.dsfm.ratis.harness.agent.DiskControl;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Injects faults into one node's storage. While the node runs, its disk can be full, slow or failing. While it is down,
 * its data can lose unsynced writes, be corrupted, or be wiped.
 *
 * <p>Threading: one thread at a time.
 */
public record NodeDisk(Path data, Path journal) {

    /** File names that differ only in an index or timestamp count as one kind of file. */
    private static final String NUMBERS = "[0-9a-f]{8,}|\\d+";

    /** Lock files have no content, and the run number file belongs to the Maelstrom adapter, not to DSFM. */
    private static final String SPARED = ".*(lock|[.]run)";

    /** Injects a fault into the running process. Requires the agent. */
    public void set(DiskControl.Fault fault, int millis) throws IOException {
        DiskControl.set(DiskControl.of(journal), fault, millis);
    }

    /** Whether a write or fsync has failed since the last {@link #set}. */
    public boolean hasFailed() throws IOException {
        return DiskControl.failures(DiskControl.of(journal)) > 0;
    }

    /** Drops all unsynced data, and describes the loss. */
    public String dropUnsynced() throws IOException {
        return new UnsyncedBytes(data, journal).drop();
    }

    /** Drops a random subset of the unsynced sectors, and describes the loss. */
    public String tear(Random random) throws IOException {
        return new UnsyncedBytes(data, journal).tear(random);
    }

    /** Deletes all data, as if the disk had been replaced. */
    public void replace() throws IOException {
        clear(data);
    }

    public static void clear(Path directory) throws IOException {
        try (Stream<Path> below = Files.walk(directory).skip(1)) {
            for (Path path : below.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /**
     * Flips one bit, after choosing uniformly a kind of file, a file of that kind, and an offset in its written part.
     *
     * @return the file, the offset, and the old and new byte
     */
    public String flipBit(Random random) throws IOException {
        Map<String, List<Path>> kinds;
        try (Stream<Path> walk = Files.walk(data)) {
            kinds = walk.filter(Files::isRegularFile)
                    .filter(file ->
                            !file.toString().matches(SPARED) && file.toFile().length() > 0)
                    .sorted()
                    .collect(Collectors.groupingBy(
                            file -> file.getFileName().toString().replaceAll(NUMBERS, "N"),
                            TreeMap::new,
                            Collectors.toList()));
        }
        if (kinds.isEmpty()) {
            return "nothing: there is no file";
        }
        List<Path> files = List.copyOf(kinds.values()).get(random.nextInt(kinds.size()));
        return flipBit(files.get(random.nextInt(files.size())), random);
    }

    /** Flips one bit in the written part of a file, which may be in use. */
    public String flipBit(Path file, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int written = bytes.length;
        while (written > 1 && bytes[written - 1] == 0) {
            written--; // skip preallocated zeros
        }
        int at = random.nextInt(written);
        byte before = bytes[at];
        bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        try (SeekableByteChannel channel = Files.newByteChannel(file, StandardOpenOption.WRITE)) {
            channel.position(at).write(ByteBuffer.wrap(bytes, at, 1));
        }
        return data.relativize(file) + ", byte " + at + " of " + written + ": " + before + " -> " + bytes[at];
    }
}
