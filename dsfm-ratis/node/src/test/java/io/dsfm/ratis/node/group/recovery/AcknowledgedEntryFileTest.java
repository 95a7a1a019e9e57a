package io.dsfm.ratis.node.group.recovery;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AcknowledgedEntryFileTest {

    private static final byte[] RUN = "0d6ff0a5-1111-4d7e-9b3c-000000000001".getBytes(US_ASCII);
    private static final byte[] NEXT_RUN = "0d6ff0a5-2222-4d7e-9b3c-000000000002".getBytes(US_ASCII);

    @TempDir
    private Path directory;

    @Test
    void whatWasWrittenLastIsReadInTheSameRunOfTheMachineAndInNoOther() throws Exception {
        AcknowledgedEntryFile record = AcknowledgedEntryFile.start(directory, EntryId.NONE, RUN);
        assertThat(AcknowledgedEntryFile.read(directory, RUN)).isEqualTo(EntryId.NONE);
        for (int i = 1; i <= 5; i++) {
            record.write(new EntryId(3, i));
            assertThat(AcknowledgedEntryFile.read(directory, RUN)).isEqualTo(new EntryId(3, i));
        }

        assertThat(AcknowledgedEntryFile.read(directory, NEXT_RUN)).isNull();
        assertThat(AcknowledgedEntryFile.read(directory, new byte[0])).isNull();
    }

    @Test
    void whatIsNotKnownIsNotRead() throws Exception {
        AcknowledgedEntryFile record = AcknowledgedEntryFile.start(directory, new EntryId(1, 1), RUN);
        record.write(null);
        assertThat(AcknowledgedEntryFile.read(directory, RUN)).isNull();
        AcknowledgedEntryFile.start(directory, null, RUN);
        assertThat(AcknowledgedEntryFile.read(directory, RUN)).isNull();
    }

    @Test
    void aWriteThatWasCutOffLeavesTheOneBefore() throws Exception {
        AcknowledgedEntryFile record = AcknowledgedEntryFile.start(directory, new EntryId(1, 7), RUN);
        record.write(new EntryId(1, 8));
        record.write(new EntryId(1, 9));
        setChecksumOfNewestSlot(0);

        assertThat(AcknowledgedEntryFile.read(directory, RUN)).isEqualTo(new EntryId(1, 8));
    }

    @Test
    void theOlderSlotDoesNotStandInForADamagedOne() throws Exception {
        AcknowledgedEntryFile record = AcknowledgedEntryFile.start(directory, new EntryId(1, 7), RUN);
        record.write(new EntryId(1, 8));
        record.write(new EntryId(1, 9));

        setChecksumOfNewestSlot(0x55);

        assertThat(AcknowledgedEntryFile.read(directory, RUN)).isNull();
    }

    /** The fourth write goes to the first slot. */
    private void setChecksumOfNewestSlot(long checksum) throws Exception {
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve("word-given").toFile(), "rw")) {
            file.seek(64 + 32);
            file.writeLong(checksum);
        }
    }

    @Test
    void aNewRecordGoesOnWhereTheOldOneEnded() throws Exception {
        AcknowledgedEntryFile.start(directory, EntryId.NONE, RUN).write(new EntryId(2, 5));
        AcknowledgedEntryFile again = AcknowledgedEntryFile.start(directory, new EntryId(2, 5), NEXT_RUN);
        assertThat(AcknowledgedEntryFile.read(directory, NEXT_RUN)).isEqualTo(new EntryId(2, 5));
        assertThat(AcknowledgedEntryFile.read(directory, RUN)).isNull();
        again.write(new EntryId(2, 6));
        assertThat(AcknowledgedEntryFile.read(directory, NEXT_RUN)).isEqualTo(new EntryId(2, 6));
    }
}
