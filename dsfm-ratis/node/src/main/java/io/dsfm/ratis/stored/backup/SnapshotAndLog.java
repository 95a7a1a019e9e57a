package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.OpenSegments;
import io.dsfm.ratis.raft.segment.SegmentFile.EntryReader;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.directory.BuildsFile;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.StepwiseTruncation;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot and the log that follows it. All files are held open, so a running node may rename or delete them.
 *
 * <p>Threading: one thread.
 */
final class SnapshotAndLog implements Closeable {

    /** Retries for a file that the node deletes or renames between listing and opening. */
    private static final int ATTEMPTS = 10;
    /** Retries for an apparent gap: the node may take a snapshot and purge the log after the snapshots were listed. */
    private static final int ATTEMPTS_DAMAGED = 3;

    private final @Nullable SnapshotName snapshot;
    private final @Nullable FileChannel snapshotFile;
    private final int snapshotVersion;
    private final OpenSegments log;
    private final LoggedDecisions logged;

    private SnapshotAndLog(@Nullable SnapshotName snapshot, OpenSegments log, LoggedDecisions logged)
            throws IOException {
        this.logged = logged;
        this.snapshot = snapshot;
        this.log = log;
        if (snapshot != null) {
            SnapshotFile.verify(snapshot.file());
        }
        snapshotVersion = snapshot == null ? Versions.ANY : SnapshotFile.versionOf(snapshot.file());
        snapshotFile = snapshot == null ? null : StepwiseTruncation.openForReading(snapshot.file());
    }

    /** Which part of the data to open. */
    enum Extent {
        /** The newest snapshot and the log after it. The node may be running. */
        FROM_NEWEST,
        /** The oldest data from which the node's builds have executed the log. The node may be running. */
        FROM_OLDEST,
        /** The usable data of a stopped node: from the newest intact snapshot to the first gap in the log. */
        SALVAGE;

        static Extent of(BackupRequest request) {
            return request.getFromOldest() ? FROM_OLDEST : FROM_NEWEST;
        }
    }

    /**
     * Opens an intact snapshot and the log after it, or the log alone if it was never purged.
     *
     * @param isRefused whether the snapshot with this last entry is known not to restore
     * @throws DamagedDataException if neither exists
     */
    static SnapshotAndLog open(RaftDirectory group, Extent extent, Predicate<EntryId> isRefused)
            throws IOException, DamagedDataException {
        for (int attempt = 1; ; attempt++) {
            try {
                return openOnce(group, extent, isRefused);
            } catch (NoSuchFileException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            } catch (DamagedDataException e) {
                if (attempt >= ATTEMPTS_DAMAGED) {
                    throw e;
                }
            }
        }
    }

    /**
     * Opens the state at an index and the log after it, even if compaction has moved them to the {@link RetainedFiles}.
     *
     * @return null if they are incomplete, damaged or revoked
     */
    static @Nullable SnapshotAndLog openRetained(RaftDirectory group, long index)
            throws IOException, DamagedDataException {
        RetainedFiles retained = new RetainedFiles(group);
        for (int attempt = 1; ; attempt++) {
            try {
                SnapshotName snapshot = Stream.concat(group.allSnapshots().stream(), retained.snapshots().stream())
                        .filter(each -> each.index() == index)
                        .findFirst()
                        .orElse(null);
                boolean isUsable = snapshot == null
                        ? index == RetainedFiles.INITIAL_STATE
                        : SnapshotFile.isIntact(snapshot.file());
                return isUsable ? open(group, retained.wholeLog(), snapshot, Extent.FROM_OLDEST) : null;
            } catch (NoSuchFileException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static SnapshotAndLog openOnce(RaftDirectory group, Extent extent, Predicate<EntryId> isRefused)
            throws IOException, DamagedDataException {
        // List the snapshots first, so that the log reaches back to at least one of them despite a purge.
        List<SnapshotName> snapshots = group.allSnapshots();
        if (extent == Extent.FROM_OLDEST) {
            long newestIndex = snapshots.isEmpty() ? 0 : snapshots.get(0).index();
            long firstIndex = BuildsFile.reproducedAfter(group.storage().resolve(".."), newestIndex);
            SnapshotAndLog all = firstIndex == 0 ? open(group, null, extent) : null;
            if (all != null) {
                return all;
            }
            Collections.reverse(snapshots);
            // The earlier ones come last, in case the others are damaged or revoked.
            snapshots.sort(Comparator.comparing(each -> each.index() < firstIndex));
        }
        List<String> damaged = new ArrayList<>();
        for (SnapshotName stored : snapshots) {
            if (isRefused.test(stored.entry())) {
                damaged.add(stored.file() + " (it does not restore)");
                continue;
            }
            try {
                SnapshotAndLog opened = open(group, stored, extent);
                if (opened != null) {
                    return opened;
                }
            } catch (FileSystemException e) {
                throw e; // failure to open the file does not mean that it is corrupt
            } catch (IOException e) {
                damaged.add(stored.file() + " (" + e.getMessage() + ")");
            }
        }
        SnapshotAndLog all = open(group, null, extent);
        if (all != null) {
            return all;
        }
        throw new DamagedDataException(
                group.path(),
                "no intact snapshot from which the log continues" + (damaged.isEmpty() ? "" : ", damaged: " + damaged),
                "use the data of another node");
    }

    /**
     * Opens the log first and then verifies the snapshot, because verification is slow.
     *
     * @param snapshot null to open the log alone
     * @return null if the log does not continue from the snapshot, or revokes it
     * @throws IOException if the snapshot is corrupt
     */
    private static @Nullable SnapshotAndLog open(RaftDirectory group, @Nullable SnapshotName snapshot, Extent extent)
            throws IOException, DamagedDataException {
        return open(group, SegmentName.in(group.segments()), snapshot, extent);
    }

    private static @Nullable SnapshotAndLog open(
            RaftDirectory group, List<SegmentName> segments, @Nullable SnapshotName snapshot, Extent extent)
            throws IOException, DamagedDataException {
        OpenSegments log =
                OpenSegments.after(segments, snapshot == null ? -1 : snapshot.index(), extent == Extent.SALVAGE);
        boolean isUsable =
                (extent == Extent.SALVAGE || log.missing().isEmpty()) && (snapshot != null || !log.isEmpty());
        SnapshotAndLog opened = null;
        try {
            if (isUsable) {
                LoggedDecisions logged =
                        LoggedDecisions.in(log, snapshot == null ? 0 : snapshot.index() + 1, Long.MAX_VALUE);
                boolean isRevoked = snapshot != null
                        && logged.decisions().lastChoiceIndex() > 0
                        && logged.revoke(
                                snapshot, DataIdentity.read(group.storage().resolve("..")));
                opened = isRevoked ? null : new SnapshotAndLog(snapshot, log, logged);
            }
            return opened;
        } finally {
            if (opened == null) {
                log.close();
            }
        }
    }

    /** Returns the snapshot file's content, or null if there is no snapshot. */
    @Nullable
    InputStream snapshotFile() {
        return snapshotFile == null ? null : Channels.newInputStream(snapshotFile);
    }

    boolean isKnown(Restorability restorability) {
        return snapshot != null && restorability.isKnown(snapshot);
    }

    long snapshotBytes() throws IOException {
        return snapshotFile == null ? 0 : snapshotFile.size();
    }

    /** Returns the last entry in the snapshot, or {@link EntryId#NONE}. */
    EntryId covered() {
        return snapshot == null ? EntryId.NONE : new EntryId(snapshot.term(), snapshot.index());
    }

    /**
     * Returns the application version at the start of the data, or {@link Versions#ANY} if nothing up to
     * {@code throughIndex} records one.
     *
     * @throws DamagedSegmentException if an entry is corrupt before a version is found
     */
    int firstVersion(long throughIndex) throws IOException, DamagedDataException, DamagedSegmentException {
        int[] version = {snapshotVersion};
        if (snapshot == null && throughIndex > 0) {
            log.read(0, entry -> {
                if (entry.hasInputs()) {
                    version[0] = entry.decode().versionBefore();
                }
                return version[0] == Versions.ANY && entry.index() < throughIndex;
            });
        }
        return version[0];
    }

    /** Returns the decisions after the snapshot, through an entry. */
    LoggedDecisions decisions(long throughIndex) throws IOException {
        return logged.decisions().lastIndex() <= throughIndex
                ? logged
                : LoggedDecisions.in(log, covered().index() + 1, throughIndex);
    }

    /** Describes the gap that ends the log, or returns an empty string. */
    String missing() {
        return log.missing();
    }

    /**
     * Passes the entries after the snapshot to {@code reader} in order, until it returns false.
     *
     * @throws DamagedSegmentException if an entry is corrupt
     */
    void read(EntryReader reader) throws IOException, DamagedDataException, DamagedSegmentException {
        if (snapshot == null) {
            log.read(0, reader);
            return;
        }
        EntryId covered = covered();
        log.read(covered.index(), entry -> {
            if (entry.index() > covered.index()) {
                return reader.onEntry(entry);
            }
            // A different term means uncommitted entries of a deposed leader, which the next start discards.
            return entry.term() == covered.term();
        });
    }

    @Override
    public void close() throws IOException {
        try (log) {
            if (snapshotFile != null) {
                snapshotFile.close();
            }
        }
    }
}
