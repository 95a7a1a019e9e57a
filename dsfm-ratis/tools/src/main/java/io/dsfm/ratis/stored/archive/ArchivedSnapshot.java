package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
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

    public String key() {
        return FOLDER + Archive.sortable(index) + "-" + sequence + "-" + timestampNanos + ".backup";
    }

    /** Reads the whole object. */
    public SnapshotStart verify(Archive archive, long identity) throws IOException {
        return Archive.confirmingDamage(() -> {
            try (InputStream in = archive.read(key())) {
                SnapshotStart start = SnapshotStart.peek(in);
                start.require(this, identity);
                BackupReader backup = new BackupReader(in);
                backup.snapshot().transferTo(OutputStream.nullOutputStream());
                backup.entries();
                return start;
            } catch (DamagedBackupException e) {
                throw new DamagedBackupException(key() + ": " + e.getMessage());
            }
        });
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
