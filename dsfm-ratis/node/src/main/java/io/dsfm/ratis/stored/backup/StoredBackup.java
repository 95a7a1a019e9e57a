package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.backup.SnapshotAndLog.Extent;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupHeader.Origin;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.BackupWriter;
import io.dsfm.ratis.stored.directory.SkipFile;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.SecureRandom;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Writes a backup from a node's data directory, and reads the snapshot in one.
 *
 * <p>Threading: stateless; blocks on file reads and on the output stream.
 */
public final class StoredBackup {

    private StoredBackup() {}

    /**
     * Writes a snapshot and the log after it. The node may be running.
     *
     * @param isRefused whether the snapshot with this last entry is known not to restore
     * @param withJars false leaves out the jars unless one was deployed, so that an older reader accepts the backup
     * @param origin its version is used if neither the snapshot nor the log records one
     * @param throughIndex the last entry to include, which must be on disk. A snapshot beyond it is included whole
     * @param out neither flushed nor closed
     * @throws DamagedDataException if an entry up to {@code throughIndex} is corrupt or missing
     */
    static void write(
            RaftDirectory group,
            Extent extent,
            Predicate<EntryId> isRefused,
            Restorability restorability,
            boolean withJars,
            Origin origin,
            long throughIndex,
            OutputStream out)
            throws IOException, DamagedDataException {
        OptionalLong fallbackIndex = restorability.fallbackIndex();
        SnapshotAndLog known =
                fallbackIndex.isEmpty() ? null : SnapshotAndLog.openRetained(group, fallbackIndex.getAsLong());
        try (SnapshotAndLog stored = known != null ? known : SnapshotAndLog.open(group, extent, isRefused)) {
            List<StoredJar> jars = StoredJar.in(group.storage().resolve(".."));
            boolean areIncluded = withJars || jars.stream().anyMatch(StoredJar::isDeployed);
            Label label =
                    new Label(new SecureRandom().nextLong(), System.currentTimeMillis(), stored.isKnown(restorability));
            BackupWriter writer = begin(stored, label, areIncluded ? jars : List.of(), origin, throughIndex, out);
            if (stored.covered().index() < throughIndex) {
                writeLog(stored, SkipFile.read(group.path()), throughIndex, writer);
            }
            writer.end();
        } catch (DamagedSegmentException e) {
            throw new DamagedDataException(e.file(), e.found(), "use the data of another node");
        }
    }

    interface EntryDigests {
        long at(long index) throws IOException;
    }

    /** Writes a backup without a log or jars. Its id is the digest of the snapshot's last entry, and it has no time. */
    static void writeSnapshot(
            RaftDirectory group,
            Extent extent,
            Predicate<EntryId> isRefused,
            Origin origin,
            long commitIndex,
            EntryDigests digests,
            OutputStream out)
            throws IOException, DamagedDataException {
        try (SnapshotAndLog stored = SnapshotAndLog.open(group, extent, isRefused)) {
            begin(
                            stored,
                            new Label(digests.at(stored.covered().index()), 0, false),
                            List.of(),
                            origin,
                            commitIndex,
                            out)
                    .end();
        } catch (DamagedSegmentException e) {
            throw new IOException(e);
        }
    }

    private record Label(long id, long takenMillis, boolean isKnownToRestore) {}

    private static BackupWriter begin(
            SnapshotAndLog stored,
            Label label,
            List<StoredJar> jars,
            Origin origin,
            long throughIndex,
            OutputStream out)
            throws IOException, DamagedDataException, DamagedSegmentException {
        InputStream snapshot = stored.snapshotFile();
        long bytes = snapshot == null ? BackupHeader.NO_SNAPSHOT : stored.snapshotBytes();
        int version = stored.firstVersion(throughIndex);
        Origin first = version == Versions.ANY ? origin : origin.with(version);
        var header = new BackupHeader(label.id, label.takenMillis, first, bytes, label.isKnownToRestore);
        BackupWriter writer =
                new BackupWriter(out, header, jars.stream().map(StoredJar::file).toList());
        if (snapshot != null) {
            writer.snapshot(snapshot, bytes);
        }
        return writer;
    }

    private static void writeLog(SnapshotAndLog stored, Skips skips, long throughIndex, BackupWriter writer)
            throws IOException, DamagedDataException, DamagedSegmentException {
        // A backup is read in one pass, so its entries carry the effect of later decisions.
        LoggedDecisions decisions = stored.decisions(throughIndex).with(skips);
        long[] last = {stored.covered().index()};
        stored.read(entry -> {
            last[0] = entry.index();
            if (entry.hasInputs()) {
                byte[] inputs = decisions.apply(entry.term(), entry.index(), entry.inputs());
                writer.entry(new BackupEntry(entry.term(), entry.index(), inputs));
            }
            return entry.index() < throughIndex;
        });
        if (last[0] < throughIndex) {
            throw new IOException(
                    "the log ends before the requested entry: lastIndex=" + last[0] + ", wantedIndex=" + throughIndex);
        }
    }

    /** Passes the content of a backup's snapshot to a reader, which may stop early. */
    static void readSnapshot(BackupReader backup, SnapshotFile.Reader reader) throws IOException {
        Origin origin = backup.header().origin();
        var identity = new SnapshotFile.Identity(origin.group(), origin.application(), origin.specificationVersion());
        SnapshotFile.readVerified(backup.snapshot(), backup.header().snapshotBytes(), identity, reader);
    }

    public static SnapshotHeader snapshotHeader(BackupReader backup) throws IOException {
        return snapshotHeader(backup, jars -> {});
    }

    public static SnapshotHeader snapshotHeader(BackupReader backup, Consumer<DeployedJars> onJars) throws IOException {
        SnapshotHeader[] header = new SnapshotHeader[1];
        readSnapshot(backup, (version, content) -> header[0] = SnapshotHeader.readFrom(content, onJars));
        return header[0];
    }
}
