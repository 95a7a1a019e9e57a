package io.dsfm.ratis.node.group.recovery;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.RecordFile;
import io.dsfm.ratis.support.disk.SmallFile;
import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Records the newest entry that this node has acknowledged, without an fsync. The record survives a process
 * crash but not a machine crash, so the file includes the kernel's boot id and is ignored after a reboot.
 *
 * <p>Writes alternate between two slots, each with a version and a checksum, so one slot is always intact.
 *
 * <p>Threading: one thread at a time. A write may wait for the disk.
 */
final class AcknowledgedEntryFile {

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

    private final RecordFile file;
    private final ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
    private long version;

    private AcknowledgedEntryFile(RecordFile file) {
        this.file = file;
    }

    /** Returns the last entry recorded since boot, or null if there is none, or it is unknown or damaged. */
    static @Nullable EntryId read(Path directory, byte[] bootId) throws IOException {
        Path path = SmallFile.ACKNOWLEDGED_ENTRY.in(directory);
        if (bootId.length == 0 || !Files.exists(path)) {
            return null;
        }
        ByteBuffer file = ByteBuffer.wrap(DamagedFiles.readOrEmpty(path));
        if (file.limit() != FILE_BYTES || isDamaged(file, slot(0)) || isDamaged(file, slot(1))) {
            return null; // the other slot may be the older one, which is no upper bound
        }

        int newest = newestSlot(file);
        boolean isKnown = Arrays.equals(Arrays.copyOf(file.array(), BOOT_BYTES), padded(bootId))
                && newest >= 0
                && file.getLong(slot(newest) + KIND_OFFSET) == KNOWN;
        return isKnown
                ? new EntryId(file.getLong(slot(newest) + TERM_OFFSET), file.getLong(slot(newest) + INDEX_OFFSET))
                : null;
    }

    /**
     * Starts a new record, replacing any existing one.
     *
     * @param first the initial value; null if it is unknown what the node has acknowledged
     */
    static AcknowledgedEntryFile start(Path directory, @Nullable EntryId first, byte[] bootId) throws IOException {
        RecordFile file = RecordFile.open(SmallFile.ACKNOWLEDGED_ENTRY.in(directory), FILE_BYTES);
        AcknowledgedEntryFile record = new AcknowledgedEntryFile(file);
        ByteBuffer earlier = ByteBuffer.wrap(file.read());
        int newest = newestSlot(earlier);
        record.version = newest < 0 ? 0 : earlier.getLong(slot(newest));
        // Overwrite both slots before the boot id, because the boot id makes their content valid.
        record.write(first);
        record.write(first);
        file.write(0, padded(bootId));
        file.force();
        return record;
    }

    /** Records an upper bound on this node's acknowledgements, or null if there is no known bound. */
    void write(@Nullable EntryId entry) throws IOException {
        version++;
        long kind = entry == null ? UNKNOWN : KNOWN;
        long term = entry == null ? 0 : entry.term();
        long index = entry == null ? 0 : entry.index();
        slot.putLong(0, version)
                .putLong(KIND_OFFSET, kind)
                .putLong(TERM_OFFSET, term)
                .putLong(INDEX_OFFSET, index)
                .putLong(CHECKSUM_OFFSET, checksum(version, kind, term, index));
        file.write(slot((int) (version & 1)), slot.array());
    }

    void close() throws IOException {
        file.close();
    }

    private static int newestSlot(ByteBuffer file) {
        int newest = -1;
        for (int i = 0; i < 2; i++) {
            if (isIntact(file, slot(i)) && (newest < 0 || file.getLong(slot(i)) > file.getLong(slot(newest)))) {
                newest = i;
            }
        }
        return newest;
    }

    private static boolean isIntact(ByteBuffer file, int at) {
        long version = file.getLong(at);
        long checksum = checksum(
                version,
                file.getLong(at + KIND_OFFSET),
                file.getLong(at + TERM_OFFSET),
                file.getLong(at + INDEX_OFFSET));
        return version > 0 && file.getLong(at + CHECKSUM_OFFSET) == checksum;
    }

    /** An interrupted write of version 1.2 is no damage. It leaves the checksum 0, and its entry was never acknowledged. */
    private static boolean isDamaged(ByteBuffer file, int at) {
        return !isIntact(file, at) && file.getLong(at + CHECKSUM_OFFSET) != 0;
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
