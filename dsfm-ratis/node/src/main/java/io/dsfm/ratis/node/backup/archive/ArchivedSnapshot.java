package io.dsfm.ratis.node.backup.archive;

import io.dsfm.ratis.core.SnapshotHeader;
import io.dsfm.ratis.node.backup.RestorePoint;
import io.dsfm.ratis.node.backup.format.BackupHeader;
import io.dsfm.ratis.node.backup.format.BackupReader;
import io.dsfm.ratis.node.backup.format.DamagedBackupException;
import io.dsfm.ratis.node.snapshot.SnapshotFile;
import java.io.BufferedInputStream;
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
        ArchivedSnapshot[] found = {new ArchivedSnapshot(0, 0, 0)};
        BackupHeader.Origin origin = backup.header().origin();
        var identity = new SnapshotFile.Identity(origin.group(), origin.application(), origin.specificationVersion());
        if (backup.header().hasSnapshot()) {
            SnapshotFile.readVerified(backup.snapshot(), backup.header().snapshotBytes(), identity, (version, in) -> {
                SnapshotHeader header = SnapshotHeader.readFrom(in);
                found[0] = new ArchivedSnapshot(header.index(), header.sequence(), header.timestampNanos());
            });
        }
        return found[0];
    }

    public String key() {
        return FOLDER + Archive.sortable(index) + "-" + sequence + "-" + timestampNanos + ".backup";
    }

    /** Reads the whole object. */
    public void verify(ObjectStore store, long identity) throws IOException {
        try (InputStream in = new BufferedInputStream(store.get(key()))) {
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
