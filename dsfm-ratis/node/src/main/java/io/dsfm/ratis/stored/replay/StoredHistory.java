package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.history.StoredLog;
import io.dsfm.ratis.stored.results.NewestResult;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A snapshot and the log after it, in an archive, a backup or a data directory. It can be read once. */
public final class StoredHistory implements Closeable {
    private @Nullable InputStream stream;
    private @Nullable BackupReader backup;
    private @Nullable StoredData data;
    private @Nullable SnapshotName snapshot;
    private @Nullable Path scratch;
    private SnapshotFile.Identity identity;
    private long committedSequence;

    /** Starts at the newest snapshot at or before {@code start}, or as early as possible if there is none or it is null. */
    public StoredHistory(String source, @Nullable RestorePoint start, RestorePoint until)
            throws IOException, ConfigException, DamagedDataException {
        try {
            if (Archive.isArchive(source)) {
                openBackup(Archive.openWithRetries(source).backup(start, until));
            } else if (Files.isRegularFile(PathText.onCommandLine(source))) {
                openBackup(Files.newInputStream(PathText.onCommandLine(source)));
            } else {
                openDirectory(PathText.onCommandLine(source), start);
            }
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    private void openBackup(InputStream in) throws IOException {
        stream = in;
        backup = new BackupReader(new BufferedInputStream(in));
        var origin = backup.header().origin();
        identity = new SnapshotFile.Identity(origin.group(), origin.application(), origin.specificationVersion());
        scratch = Files.createTempDirectory("dsfm-jars");
        backup.jars(scratch.resolve(StoredJar.FOLDER));
    }

    private void openDirectory(Path path, @Nullable RestorePoint start)
            throws IOException, ConfigException, DamagedDataException {
        // First, so that a running node cannot commit other entries than those that are opened here.
        committedSequence = NewestResult.in(path.resolve("stream"))
                .map(NewestResult::sequence)
                .orElse(0L);
        data = StoredData.open(path);
        if (committedSequence == 0) {
            committedSequence = data.log().survey(StoredLog.BEGINNING).releasedSequence();
        }
        identity = SnapshotFile.Identity.of(data.identity());
        if (data.startingPoints().isEmpty()) {
            throw StoredData.damaged(path, "the log continues from no snapshot");
        }
        for (SnapshotName each : data.startingPoints()) {
            snapshot = each;
            var header = each == null || start == null ? null : data.header(each);
            if (header != null
                    && header.sequence() <= start.sequence()
                    && header.timestampNanos() <= start.timestampNanos()) {
                break;
            }
        }
        identity = identity.with(
                snapshot == null
                        ? data.log().firstVersion(identity.specificationVersion())
                        : SnapshotFile.versionOf(snapshot.file()));
    }

    /** Has the version at the start. */
    public SnapshotFile.Identity identity() {
        return identity;
    }

    /** The directory with the folder of the application's jars. */
    public Path directory() {
        return data == null ? scratch : data.directory();
    }

    public long snapshotBytes() throws IOException {
        return data == null ? backup.header().snapshotBytes() : snapshot == null ? 0 : Files.size(snapshot.file());
    }

    /** Whether the history is known to be complete through a time, even if the group was idle by then. */
    boolean reaches(long timestampNanos) {
        return backup != null && timestampNanos / 1_000_000 <= backup.header().takenMillis();
    }

    /** Whether an entry that follows this sequence is known to be committed. */
    boolean isCommitted(InputBatch batch, long sequence) {
        return data == null || sequence < committedSequence || batch.index() <= data.newestSnapshotIndex();
    }

    /** Reads the snapshot, if there is one, and then the entries. */
    public void read(SnapshotFile.Reader state, StoredLog.BatchReader entries)
            throws IOException, DamagedDataException {
        if (data != null) {
            if (snapshot != null) {
                SnapshotFile.read(snapshot.file(), identity, state);
            }
            data.log().read(snapshot == null ? StoredLog.BEGINNING : snapshot.index() + 1, Long.MAX_VALUE, entries);
            return;
        }
        if (backup.header().hasSnapshot()) {
            SnapshotFile.readVerified(backup.snapshot(), snapshotBytes(), identity, state);
            backup.snapshot().transferTo(OutputStream.nullOutputStream());
        }
        BackupEntry entry = backup.next();
        while (entry != null && entries.onBatch(InputBatchCodec.decode(entry.term(), entry.index(), entry.inputs()))) {
            entry = backup.next();
        }
    }

    @Override
    public void close() throws IOException {
        try (Closeable unused = data == null ? stream : data) {
            if (scratch != null) {
                FileTree.delete(scratch);
            }
        }
    }
}
