package io.dsfm.ratis.stored.history;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The history in a node's data directory. Its log may end with entries that the group never committed.
 *
 * @param committedSequence the last input that is known to be committed, apart from those in a snapshot
 * @param resources closed with the history
 */
record DirectoryHistory(StoredData data, Range range, long committedSequence, Closeable resources) implements History {

    /**
     * The part of the directory that is read.
     *
     * @param snapshot null for the initial state
     * @param version the application's version in that state
     */
    record Range(@Nullable SnapshotName snapshot, int version, long firstIndex, long lastIndex) {}

    /** Opens a directory as {@link History#open} describes. */
    static History open(Path directory, @Nullable RestorePoint start)
            throws IOException, ConfigException, DamagedDataException {
        return open(StoredData.open(directory), data -> chooseSnapshot(data, start));
    }

    interface Choice {
        /** Returns null for the initial state. */
        @Nullable
        SnapshotName of(StoredData data) throws IOException, DamagedDataException;
    }

    /** The history takes over {@code data}. */
    static History open(StoredData data, Choice start) throws IOException, DamagedDataException {
        try {
            // A node stores only committed results. Without any, the leader's checkpoints are the best evidence.
            long committedSequence = data.streamedSequence() != 0
                    ? data.streamedSequence()
                    : data.log().survey(StoredLog.BEGINNING).releasedSequence();
            return new DirectoryHistory(data, rangeFrom(data, start.of(data)), committedSequence, data);
        } catch (IOException | DamagedDataException | RuntimeException e) {
            data.close();
            throw e;
        }
    }

    /** Returns null for the initial state. */
    private static @Nullable SnapshotName chooseSnapshot(StoredData data, @Nullable RestorePoint start)
            throws IOException, DamagedDataException {
        List<@Nullable SnapshotName> newestFirst = data.startingPoints();
        if (newestFirst.isEmpty()) {
            throw StoredData.damaged(data.directory(), "the log continues from no snapshot");
        }
        if (start != null) {
            for (SnapshotName snapshot : newestFirst) {
                if (snapshot != null && isAtOrBefore(data.header(snapshot), start)) {
                    return snapshot;
                }
            }
        }
        return newestFirst.get(newestFirst.size() - 1);
    }

    private static boolean isAtOrBefore(SnapshotHeader snapshot, RestorePoint point) {
        return snapshot.sequence() <= point.sequence() && snapshot.timestampNanos() <= point.timestampNanos();
    }

    private static Range rangeFrom(StoredData data, @Nullable SnapshotName snapshot)
            throws IOException, DamagedDataException {
        if (snapshot == null) {
            int version = data.log().firstVersion(data.identity().specificationVersion());
            return new Range(null, version, StoredLog.BEGINNING, Long.MAX_VALUE);
        }
        return new Range(snapshot, SnapshotFile.versionOf(snapshot.file()), snapshot.index() + 1, Long.MAX_VALUE);
    }

    @Override
    public SnapshotFile.Identity identity() {
        return SnapshotFile.Identity.of(data.identity()).with(range.version());
    }

    @Override
    public Path directory() {
        return data.directory();
    }

    @Override
    public boolean hasSnapshot() {
        return range.snapshot() != null;
    }

    @Override
    public long snapshotBytes() throws IOException {
        return hasSnapshot() ? Files.size(range.snapshot().file()) : 0;
    }

    @Override
    public void readSnapshot(SnapshotFile.Reader state) throws IOException {
        if (hasSnapshot()) {
            SnapshotFile.read(range.snapshot().file(), identity(), state);
        }
    }

    @Override
    public void readEntries(StoredLog.BatchReader entries) throws IOException, DamagedDataException {
        data.log().read(range.firstIndex(), range.lastIndex(), entries);
    }

    /** An entry is committed as a whole, so its first input decides. Nodes publish only snapshots of committed state. */
    @Override
    public boolean isCommitted(InputBatch entry, long sequence) {
        return sequence < committedSequence || entry.index() <= data.newestSnapshotIndex();
    }

    /** A directory does not show how long its node kept up with the group. */
    @Override
    public boolean reaches(long timestampNanos) {
        return false;
    }

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
