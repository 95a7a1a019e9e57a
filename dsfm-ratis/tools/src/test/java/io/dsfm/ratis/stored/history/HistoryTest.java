package io.dsfm.ratis.stored.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupHeader.Origin;
import io.dsfm.ratis.stored.backup.format.BackupWriter;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup file as a history. The tests that run a group cover data directories and archives. */
final class HistoryTest {

    private static final SnapshotFile.Identity IDENTITY = new SnapshotFile.Identity("group", "echo", 3);
    private static final byte[] STATE = {7, 8, 9};

    @TempDir
    private Path directory;

    @Test
    void aBackupGivesItsSnapshotAndThenItsEntries() throws Exception {
        List<String> read = new ArrayList<>();
        try (History history = open(writeBackup())) {
            // The reader leaves most of the snapshot unread.
            history.readSnapshot((version, in) -> read.add("version " + version + " starts with " + in.read()));
            history.readEntries(entry -> read.add("entry " + entry.index()));

            assertThat(history.identity()).isEqualTo(IDENTITY);
        }

        assertThat(read).containsExactly("version 3 starts with 7", "entry 4", "entry 6");
    }

    @Test
    void aBackupsJarsExistUntilItIsClosed() throws Exception {
        Path unpacked;
        try (History history = open(writeBackup())) {
            unpacked = history.directory();
            assertThat(unpacked.resolve(StoredJar.FOLDER).resolve("app.jar")).hasContent("code");
        }

        assertThat(unpacked).doesNotExist();
    }

    @Test
    void aFileThatIsNoBackupIsDamaged() throws Exception {
        Path file = Files.writeString(directory.resolve("notes"), "something else");

        assertThatThrownBy(() -> open(file)).isInstanceOf(DamagedBackupException.class);
    }

    @Test
    void aDirectoryWithoutANodesDataIsRefused() {
        assertThatThrownBy(() -> open(directory)).isInstanceOf(ConfigException.class);
    }

    private static History open(Path source) throws Exception {
        return History.open(source.toString(), null, RestorePoint.END);
    }

    private Path writeBackup() throws IOException {
        Path snapshot = directory.resolve("snapshot");
        SnapshotFile.write(snapshot, IDENTITY, out -> out.write(STATE));
        Path jar = Files.writeString(directory.resolve("app.jar"), "code");
        Path backup = directory.resolve("backup");
        BackupHeader header = new BackupHeader(1, 0, new Origin("group", 1, "n1", "echo", 3), Files.size(snapshot));
        try (OutputStream out = Files.newOutputStream(backup);
                InputStream in = Files.newInputStream(snapshot)) {
            BackupWriter writer = new BackupWriter(out, header, List.of(jar));
            writer.snapshot(in, header.snapshotBytes());
            for (long index : List.of(4L, 6L)) {
                InputBatch entry = InputBatch.of(1, index, 0, List.of(new Input.FireTimers(1)), new byte[0]);
                writer.entry(new BackupEntry(1, index, entry.bytes()));
            }
            writer.end();
        }
        return backup;
    }
}
