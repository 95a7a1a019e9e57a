package io.dsfm.ratis.node.backup.archive;

import io.dsfm.ratis.core.SnapshotHeader;
import io.dsfm.ratis.node.backup.RestorePoint;
import io.dsfm.ratis.node.backup.StoredBackup;
import io.dsfm.ratis.node.backup.format.BackupReader;
import io.dsfm.ratis.node.backup.format.DamagedBackupException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An object with a snapshot, as a backup without a log. At index 0, it stands for the initial state.
 *
 * @param timestampNanos the log time of the state
 */
public record ArchivedSnapshot(long index, long sequence, long timestampNanos) {

    static final String FOLDER = "snapshots/";
    private static final Pattern KEY = Pattern.compile("snapshots/(\\d{16})-(\\d+)-(\\d+)\\.backup");

    static Stream<ArchivedSnapshot> parse(String key) {
        return Stream.of(KEY.matcher(key))
                .filter(Matcher::matches)
                .map(parts -> new ArchivedSnapshot(
                        Long.parseLong(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3))));
    }

    /** Reads the start of a backup's snapshot. */
    public static ArchivedSnapshot of(BackupReader backup) throws IOException {
        if (!backup.header().hasSnapshot()) {
            return new ArchivedSnapshot(0, 0, 0);
        }
        SnapshotHeader header = StoredBackup.snapshotHeader(backup);
        return new ArchivedSnapshot(header.index(), header.sequence(), header.timestampNanos());
    }

    public String key() {
        return FOLDER + Archive.sortable(index) + "-" + sequence + "-" + timestampNanos + ".backup";
    }

    /** Reads the whole object. */
    public void verify(Archive archive, long identity) throws IOException {
        try (InputStream in = archive.read(key())) {
            BackupReader backup = new BackupReader(in);
            if (backup.header().origin().identity() != identity || !equals(of(backup))) {
                throw new DamagedBackupException("it has the content of another object or group");
            }
            backup.snapshot().transferTo(OutputStream.nullOutputStream());
            backup.entries();
        } catch (DamagedBackupException e) {
            throw new DamagedBackupException(key() + ": " + e.getMessage());
        }
    }

    boolean isAtOrBefore(RestorePoint point) {
        return sequence <= point.sequence() && timestampNanos <= point.timestampNanos();
    }

    @Override
    public String toString() {
        return index == 0
                ? "the initial state"
                : "sequence " + sequence + " (" + Instant.ofEpochSecond(0, timestampNanos) + ")";
    }
}
