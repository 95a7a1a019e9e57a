package io.dsfm.ratis.stored.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.stored.backup.format.BackupHeader.Origin;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What is written is read again, and nothing else is. */
final class BackupFormatTest {

    private static final Origin ORIGIN = new Origin("orders", 77, "n2", "ledger", 3);

    private final byte[] snapshot = random(150_000);

    @Test
    void givesBackSnapshotAndEntries() throws IOException {
        byte[] backup = write(new BackupHeader(5, 6, ORIGIN, snapshot.length), 3);

        BackupReader reader = new BackupReader(new ByteArrayInputStream(backup));

        assertThat(reader.header()).isEqualTo(new BackupHeader(5, 6, ORIGIN, snapshot.length));
        assertThat(reader.snapshot().readAllBytes()).isEqualTo(snapshot);
        for (int i = 1; i <= 3; i++) {
            BackupEntry entry = reader.next();
            assertThat(entry).isNotNull();
            assertThat(entry.term()).isEqualTo(2);
            assertThat(entry.index()).isEqualTo(10 + i);
            assertThat(entry.inputs()).isEqualTo(inputs(i));
        }
        assertThat(reader.next()).isNull();
        assertThat(reader.next()).isNull();
    }

    @Test
    void aBackupWithoutSnapshotBeginsWithTheEntries() throws IOException {
        byte[] backup = write(new BackupHeader(5, 6, ORIGIN, BackupHeader.NO_SNAPSHOT), 1);

        BackupReader reader = new BackupReader(new ByteArrayInputStream(backup));

        assertThat(reader.header().hasSnapshot()).isFalse();
        assertThat(reader.snapshot().read()).isEqualTo(-1);
        assertThat(reader.next()).isNotNull();
    }

    @Test
    void noBitCanChangeAndNoByteCanBeMissing() throws IOException {
        byte[] backup = write(new BackupHeader(5, 6, ORIGIN, BackupHeader.NO_SNAPSHOT), 3);

        for (int at = 0; at < backup.length; at++) {
            byte[] changed = backup.clone();
            changed[at] ^= (byte) (1 << at % 8);
            assertDamaged("changed at " + at, changed);
            assertDamaged("cut at " + at, Arrays.copyOf(backup, at));
        }
    }

    @Test
    void noRecordCanBeMissing() throws IOException {
        List<Integer> ends = new ArrayList<>();
        byte[] backup = write(new BackupHeader(5, 6, ORIGIN, BackupHeader.NO_SNAPSHOT), 3, ends);

        byte[] without = new byte[backup.length - (ends.get(1) - ends.get(0))];
        System.arraycopy(backup, 0, without, 0, ends.get(0));
        System.arraycopy(backup, ends.get(1), without, ends.get(0), backup.length - ends.get(1));

        assertDamaged("without the second entry", without);
    }

    @Test
    void nothingCanComeBehindTheEnd() throws IOException {
        byte[] backup = write(new BackupHeader(5, 6, ORIGIN, BackupHeader.NO_SNAPSHOT), 3);

        assertThatThrownBy(() -> readAll(Arrays.copyOf(backup, backup.length + 1)))
                .isInstanceOf(DamagedBackupException.class)
                .hasMessageContaining("trailing bytes");
    }

    @Test
    void tellsHowFarItIsWhole() throws IOException {
        byte[] backup = write(new BackupHeader(5, 6, ORIGIN, BackupHeader.NO_SNAPSHOT), 3);

        assertThatThrownBy(() -> readAll(Arrays.copyOf(backup, backup.length - 30)))
                .isInstanceOf(DamagedBackupException.class)
                .hasMessageContaining("truncated")
                .hasMessageContaining("intact through entry 12");
    }

    private static void assertDamaged(String what, byte[] backup) {
        assertThatThrownBy(() -> readAll(backup)).as(what).isInstanceOf(DamagedBackupException.class);
    }

    private static void readAll(byte[] backup) throws IOException {
        BackupReader reader = new BackupReader(new ByteArrayInputStream(backup));
        reader.snapshot().readAllBytes();
        while (reader.next() != null) {}
    }

    private byte[] write(BackupHeader header, int entries) throws IOException {
        return write(header, entries, new ArrayList<>());
    }

    /** @param ends gets the length after each entry */
    private byte[] write(BackupHeader header, int entries, List<Integer> ends) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, header);
        if (header.hasSnapshot()) {
            writer.snapshot(new ByteArrayInputStream(snapshot), snapshot.length);
        }
        for (int i = 1; i <= entries; i++) {
            writer.entry(new BackupEntry(2, 10 + i, inputs(i)));
            ends.add(out.size());
        }
        writer.end();
        return out.toByteArray();
    }

    private static byte[] inputs(int entry) {
        return Arrays.copyOf(random(100), 5 * entry);
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }
}
