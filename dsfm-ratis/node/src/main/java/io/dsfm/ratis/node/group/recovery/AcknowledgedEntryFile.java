package io.dsfm.ratis.node.group.recovery;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.support.disk.MappedFiles;
import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Records the newest entry that this node has acknowledged, in a memory-mapped file. The record survives a process
 * crash but not a machine crash, so the file includes the kernel's boot id and is ignored after a reboot.
 *
 * <p>Writes alternate between two slots, each with a version and a checksum, so one slot is always intact.
 *
 * <p>Threading: one thread at a time. A write is only a few memory stores.
 */
final class AcknowledgedEntryFile {

    private static final String FILE = "word-given";
    private static final int BOOT_BYTES = 64;
    private static final int SLOT_BYTES = 40;
    private static final int FILE_BYTES = BOOT_BYTES + 2 * SLOT_BYTES;
    private static final long KNOWN = 1;
    private static final long UNKNOWN = 2;

    // The fields of a slot, which starts with its version.
    private static final int KIND_OFFSET = 8;
    private static final int TERM_OFFSET = 16;
    private static final int INDEX_OFFSET = 24;
    private static final int CHECKSUM_OFFSET = 32;

    private final MappedByteBuffer file;
    private long version;

    private AcknowledgedEntryFile(MappedByteBuffer file) {
        this.file = file;
    }

    /** Returns the last entry recorded since boot, or null if there is none or it was recorded as unknown. */
    static @Nullable EntryId read(Path directory, byte[] bootId) throws IOException {
        Path path = directory.resolve(FILE);
        if (bootId.length == 0 || !Files.exists(path) || Files.size(path) != FILE_BYTES) {
            return null;
        }
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            MappedByteBuffer file = channel.map(FileChannel.MapMode.READ_ONLY, 0, FILE_BYTES);
            byte[] boot = new byte[BOOT_BYTES];
            file.get(0, boot);
            int newest = newestSlot(file);
            boolean isKnown = Arrays.equals(boot, padded(bootId))
                    && newest >= 0
                    && file.getLong(slot(newest) + KIND_OFFSET) == KNOWN;
            return isKnown
                    ? new EntryId(file.getLong(slot(newest) + TERM_OFFSET), file.getLong(slot(newest) + INDEX_OFFSET))
                    : null;
        }
    }

    /**
     * Starts a new record, replacing any existing one.
     *
     * @param first the initial value; null if it is unknown what the node has acknowledged
     */
    static AcknowledgedEntryFile start(Path directory, @Nullable EntryId first, byte[] bootId) throws IOException {
        MappedByteBuffer file = MappedFiles.map(directory.resolve(FILE), FILE_BYTES);
        AcknowledgedEntryFile record = new AcknowledgedEntryFile(file);
        int newest = newestSlot(file);
        record.version = newest < 0 ? 0 : file.getLong(slot(newest));
        // Overwrite both slots before the boot id, because the boot id makes their content valid.
        record.write(first);
        record.write(first);
        file.put(0, padded(bootId));
        file.force();
        return record;
    }

    /** Records an upper bound on this node's acknowledgements, or null if there is no known bound. */
    void write(@Nullable EntryId entry) {
        version++;
        int at = slot((int) (version & 1));
        long kind = entry == null ? UNKNOWN : KNOWN;
        long term = entry == null ? 0 : entry.term();
        long index = entry == null ? 0 : entry.index();
        file.putLong(at + CHECKSUM_OFFSET, 0);
        VarHandle.fullFence();
        file.putLong(at, version);
        file.putLong(at + KIND_OFFSET, kind);
        file.putLong(at + TERM_OFFSET, term);
        file.putLong(at + INDEX_OFFSET, index);
        VarHandle.fullFence();
        file.putLong(at + CHECKSUM_OFFSET, checksum(version, kind, term, index));
        VarHandle.fullFence();
    }

    private static int newestSlot(MappedByteBuffer file) {
        int newest = -1;
        for (int i = 0; i < 2; i++) {
            int at = slot(i);
            long version = file.getLong(at);
            long checksum = checksum(
                    version,
                    file.getLong(at + KIND_OFFSET),
                    file.getLong(at + TERM_OFFSET),
                    file.getLong(at + INDEX_OFFSET));
            boolean isIntact = version > 0 && file.getLong(at + CHECKSUM_OFFSET) == checksum;
            if (isIntact && (newest < 0 || version > file.getLong(slot(newest)))) {
                newest = i;
            }
        }
        return newest;
    }

    private static int slot(int i) {
        return BOOT_BYTES + i * SLOT_BYTES;
    }

    private static long checksum(long version, long kind, long term, long index) {
        long digest = Digest64.append(Digest64.append(Digest64.EMPTY, version), kind);
        return Digest64.append(Digest64.append(digest, term), index);
    }

    private static byte[] padded(byte[] bootId) {
        return Arrays.copyOf(bootId, BOOT_BYTES);
    }
}
