package io.dsfm.ratis.stored.history;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot, or the initial state, and the log entries after it, from a data directory, a backup or an archive. The
 * entries include the effects of the skips, failures and choices that the group recorded.
 *
 * <p>Threading: one thread. A history can be read once: first the snapshot, and then the entries.
 */
public interface History extends Closeable {

    /**
     * Opens a data directory, a backup file or an archive.
     *
     * @param source a path, or the location of an archive
     * @param start the history starts at the newest snapshot at or before this point, or as early as possible if there
     *     is none or this is null. A backup has only one start
     * @param until an archive is not fetched beyond this point
     */
    static History open(String source, @Nullable RestorePoint start, RestorePoint until)
            throws IOException, ConfigException, DamagedDataException {
        if (Archive.isArchive(source)) {
            return BackupHistory.open(Archive.openWithRetries(source).backup(start, until));
        }
        Path path = PathText.onCommandLine(source);
        if (Files.isRegularFile(path)) {
            return BackupHistory.open(Files.newInputStream(path));
        }
        return DirectoryHistory.open(path, start);
    }

    /** Opens a data directory at one of its {@link StoredData#startingPoints}, which may be a retained one. */
    static History open(Path directory, @Nullable SnapshotName start)
            throws IOException, ConfigException, DamagedDataException {
        return DirectoryHistory.open(StoredData.openWithRetained(directory), data -> start);
    }

    /** Returns the history in a backup, whose jars the caller has unpacked into {@code directory}. It closes nothing. */
    static History of(BackupReader backup, Path directory) {
        return new BackupHistory(backup, directory, () -> {});
    }

    /**
     * Returns the part of a data directory that the caller has chosen and surveyed. It closes nothing.
     *
     * @param snapshot null for the initial state
     * @param version the version at the start
     * @param firstIndex the index at which the survey started
     */
    static History of(
            StoredData data, @Nullable SnapshotName snapshot, int version, long firstIndex, LogSurvey survey) {
        var range = new DirectoryHistory.Range(snapshot, version, firstIndex, survey.lastIndex());
        return new DirectoryHistory(data, range, survey.releasedSequence(), () -> {});
    }

    /** Returns the group, the application, and the version at the start. */
    SnapshotFile.Identity identity();

    /** Returns the directory that contains the folder of the application's jars. */
    Path directory();

    boolean hasSnapshot();

    /** Returns the size of the snapshot, or 0 if there is none. */
    long snapshotBytes() throws IOException;

    /** Passes the snapshot to a reader. Does nothing if there is none. */
    void readSnapshot(SnapshotFile.Reader state) throws IOException;

    /**
     * Passes the entries after the snapshot to a reader, until it stops. Another call passes the rest, and may repeat entries.
     */
    void readEntries(StoredLog.BatchReader entries) throws IOException, DamagedDataException;

    /** Whether an entry is known to be committed. {@code sequence} is that of the last input before the entry. */
    boolean isCommitted(InputBatch entry, long sequence);

    /** Whether the history is known to be complete through a time, even if the group was idle by then. */
    boolean reaches(long timestampNanos);
}
