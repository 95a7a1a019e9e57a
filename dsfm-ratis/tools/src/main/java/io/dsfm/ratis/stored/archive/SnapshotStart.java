package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.stored.backup.StoredBackup;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What the first bytes of an archived snapshot say about it.
 *
 * @param last the last entry that it includes
 */
public record SnapshotStart(ArchivedSnapshot snapshot, BackupHeader header, EntryMark last, DeployedJars jars) {

    private static final int BYTES_MAX = 1 << 20;

    /** Reads the start of a stream that supports {@code mark}, and resets it. */
    public static SnapshotStart peek(InputStream in) throws IOException {
        in.mark(BYTES_MAX);
        BackupReader backup = new BackupReader(in);
        BackupHeader header = backup.header();
        AtomicReference<DeployedJars> jars = new AtomicReference<>(DeployedJars.NONE);
        SnapshotHeader state = header.hasSnapshot()
                ? StoredBackup.snapshotHeader(backup, jars::set)
                : new SnapshotHeader(0, 0, 0, 0, 0, 0);
        in.reset();
        return new SnapshotStart(
                new ArchivedSnapshot(state.index(), state.sequence(), state.timestampNanos()),
                header,
                new EntryMark(state.index(), state.term(), state.timestampNanos(), link(header)),
                jars.get());
    }

    /** Older versions give a snapshot a random id, and the time at which it was sent. */
    private static long link(BackupHeader header) {
        return header.takenMillis() == 0 ? header.id() : EntryMark.UNKNOWN;
    }

    /** Returns the build that can read the snapshot. */
    public NeededBuild needed() {
        int version = header.origin().specificationVersion();
        return new NeededBuild(version, jars.jarOf(version));
    }

    void require(ArchivedSnapshot named, long identity) throws DamagedBackupException {
        if (header.origin().identity() != identity || !snapshot.equals(named)) {
            throw new DamagedBackupException("it has the content of another object or group");
        }
    }
}
