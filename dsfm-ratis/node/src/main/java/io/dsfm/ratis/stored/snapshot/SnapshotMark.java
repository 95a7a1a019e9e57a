package io.dsfm.ratis.stored.snapshot;

import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a snapshot file's content, wherever the file is. Two variants may write different bytes for one entry.
 *
 * @param index the snapshot's last entry
 * @param checksum from the file's trailer, which is not verified
 */
public record SnapshotMark(long index, long checksum) {

    /** Reads only the header and the trailer. Returns null if the file is missing or damaged there. */
    public static @Nullable SnapshotMark of(Path file, SnapshotFile.Identity identity) {
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "r")) {
            SnapshotHeader header = SnapshotFile.headerOf(file, identity);
            content.seek(content.length() - SnapshotFile.TRAILER_BYTES);
            long checksum = Digest64.append(content.readLong(), content.readLong());
            return header == null ? null : new SnapshotMark(header.index(), checksum);
        } catch (IOException e) {
            return null;
        }
    }
}
