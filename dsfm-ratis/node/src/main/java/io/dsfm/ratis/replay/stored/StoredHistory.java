package io.dsfm.ratis.replay.stored;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.node.backup.format.BackupEntry;
import io.dsfm.ratis.node.backup.format.BackupReader;
import io.dsfm.ratis.node.results.store.NewestResult;
import io.dsfm.ratis.node.snapshot.SnapshotFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The newest snapshot and the log after it, in a backup or a data directory. Each read starts again.
 *
 * @param committedSequence the last input that is known to be committed
 */
public record StoredHistory(Path path, SnapshotFile.Identity identity, long committedSequence) {
    /** Opens a backup or a data directory. */
    public static StoredHistory of(Path path) throws IOException, ConfigException, DamagedDataException {
        if (Files.isRegularFile(path)) {
            try (InputStream in = Files.newInputStream(path)) {
                var origin = new BackupReader(in).header().origin();
                return new StoredHistory(
                        path,
                        new SnapshotFile.Identity(origin.group(), origin.application(), origin.specificationVersion()),
                        Long.MAX_VALUE);
            }
        }
        try (StoredData data = StoredData.open(path)) {
            StoredLog log = data.log();
            long stored = NewestResult.in(path.resolve("stream"))
                    .map(NewestResult::sequence)
                    .orElse(0L);
            long released = stored > 0 || log.isEmpty()
                    ? stored
                    : log.survey(log.firstIndex()).releasedSequence();
            return new StoredHistory(path, SnapshotFile.Identity.of(data.identity()), released);
        }
    }

    /** Reads the snapshot, if there is one, and then the entries. */
    public void read(SnapshotFile.Reader snapshot, StoredLog.BatchReader entries)
            throws IOException, ConfigException, DamagedDataException {
        if (Files.isRegularFile(path)) {
            readBackup(snapshot, entries);
            return;
        }
        try (StoredData data = StoredData.open(path)) {
            long next = StoredLog.BEGINNING;
            if (!data.snapshots().isEmpty()) {
                next = data.snapshots().get(0).index() + 1;
                SnapshotFile.read(data.snapshots().get(0).file(), identity, snapshot);
            }
            if (data.log().isEmpty()) {
                return;
            }
            if (data.log().firstIndex() > next) {
                throw StoredData.damaged(path, "the log lacks the entries from index " + next);
            }
            data.log().read(next, Long.MAX_VALUE, entries);
        }
    }

    private void readBackup(SnapshotFile.Reader snapshot, StoredLog.BatchReader entries) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(path))) {
            BackupReader backup = new BackupReader(in);
            if (backup.header().hasSnapshot()) {
                SnapshotFile.readVerified(backup.snapshot(), backup.header().snapshotBytes(), identity, snapshot);
                backup.snapshot().transferTo(OutputStream.nullOutputStream());
            }
            BackupEntry entry = backup.next();
            while (entry != null
                    && entries.onBatch(InputBatchCodec.decode(entry.term(), entry.index(), entry.inputs()))) {
                entry = backup.next();
            }
        }
    }
}
