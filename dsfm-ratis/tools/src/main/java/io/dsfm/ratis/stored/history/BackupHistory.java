package io.dsfm.ratis.stored.history;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * The history in a backup, or in a range of an archive, which is read as a backup. All of its entries count as
 * committed.
 *
 * @param resources closed with the history
 */
record BackupHistory(BackupReader backup, Path directory, Closeable resources) implements History {

    /** Unpacks the jars into a temporary directory. The stream is closed with the history, or if this fails. */
    static History open(InputStream stream) throws IOException {
        try {
            BackupReader backup = new BackupReader(new BufferedInputStream(stream));
            TemporaryDirectory jars = unpackJars(backup);
            return new BackupHistory(backup, jars.path(), () -> {
                try (stream) {
                    jars.close();
                }
            });
        } catch (IOException | RuntimeException e) {
            stream.close();
            throw e;
        }
    }

    private static TemporaryDirectory unpackJars(BackupReader backup) throws IOException {
        TemporaryDirectory jars = TemporaryDirectory.create("jars");
        try {
            backup.jars(jars.path().resolve(StoredJar.FOLDER));
            return jars;
        } catch (IOException | RuntimeException e) {
            jars.close();
            throw e;
        }
    }

    @Override
    public SnapshotFile.Identity identity() {
        BackupHeader.Origin origin = backup.header().origin();
        return new SnapshotFile.Identity(origin.group(), origin.application(), origin.specificationVersion());
    }

    @Override
    public boolean hasSnapshot() {
        return backup.header().hasSnapshot();
    }

    @Override
    public long snapshotBytes() {
        return hasSnapshot() ? backup.header().snapshotBytes() : 0;
    }

    @Override
    public void readSnapshot(SnapshotFile.Reader state) throws IOException {
        if (hasSnapshot()) {
            SnapshotFile.readVerified(backup.snapshot(), snapshotBytes(), identity(), state);
            backup.snapshot().transferTo(OutputStream.nullOutputStream()); // verifies the remaining checksums
        }
    }

    @Override
    public void readEntries(StoredLog.BatchReader entries) throws IOException {
        for (BackupEntry entry = backup.next(); entry != null; entry = backup.next()) {
            boolean wantsMore = entries.onBatch(InputBatchCodec.decode(entry.term(), entry.index(), entry.inputs()));
            if (!wantsMore) {
                return;
            }
        }
    }

    @Override
    public boolean isCommitted(InputBatch entry, long sequence) {
        return true;
    }

    @Override
    public boolean reaches(long timestampNanos) {
        return TimeUnit.NANOSECONDS.toMillis(timestampNanos) <= backup.header().takenMillis();
    }

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
