package io.dsfm.ratis.raft.segment;

import static io.dsfm.ratis.raft.segment.Records.HEADER;
import static io.dsfm.ratis.raft.segment.Records.record;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Segments written by hand, byte by byte: what a node may leave, and what it may not. */
final class RecordReaderTest {

    @TempDir
    private Path directory;

    @Test
    void readsRecordsUpToTheZeros() throws Exception {
        Path file = write("log_inprogress_0", HEADER, record(0), record(1), new byte[1_000_000]);

        assertThat(read(file)).containsExactly(0L, 1L);
    }

    @Test
    void everyCutOfTheLastRecordEndsTheLogBeforeIt() throws Exception {
        byte[] last = record(1);
        for (int length = 0; length < last.length; length++) {
            byte[] cut = Arrays.copyOf(last, length);
            assertThat(read(write("log_inprogress_0", HEADER, record(0), cut)))
                    .as("cut to %s", length)
                    .containsExactly(0L);
            assertThat(read(write("log_inprogress_0", HEADER, record(0), cut, new byte[100])))
                    .as("cut to %s, with zeros behind", length)
                    .containsExactly(0L);
        }
    }

    @Test
    void refusesARecordThatIsFollowedByAnotherAndDoesNotFit() throws Exception {
        byte[] damaged = record(1);
        damaged[3] ^= 1;
        Path file = write("log_inprogress_0", HEADER, record(0), damaged, record(2));

        assertThatThrownBy(() -> read(file))
                .isInstanceOf(DamagedSegmentException.class)
                .hasMessageContaining("record checksum mismatch, at byte " + (8 + record(0).length));
    }

    @Test
    void looksAgainAtARecordThatIsBeingWritten() throws Exception {
        byte[] half = Arrays.copyOf(record(1), record(1).length);
        half[half.length - 5] = 0;
        Path file = write("log_inprogress_0", HEADER, record(0), half, record(2));
        byte[][] whole = {HEADER, record(0), record(1), record(2)};
        Runnable finishWriting = () -> rewrite(file, whole);

        assertThat(read(file, true, finishWriting)).containsExactly(0L, 1L, 2L);
        write("log_inprogress_0", HEADER, record(0), half, record(2));
        assertThatThrownBy(() -> read(file, false, finishWriting)).isInstanceOf(DamagedSegmentException.class);
    }

    @Test
    void refusesSomethingBehindTheEndAndAnImpossibleLength() throws Exception {
        byte[] gap = {0, 0, 0, 1};
        byte[] length = {-1, -1, -1, -1, -1, -1, 1};
        byte[] huge = {-1, -1, -1, -1, 7, 1};

        assertThatThrownBy(() -> read(write("log_inprogress_0", HEADER, gap)))
                .isInstanceOf(DamagedSegmentException.class);
        assertThatThrownBy(() -> read(write("log_inprogress_0", HEADER, length)))
                .hasMessageContaining("invalid record length");
        assertThatThrownBy(() -> read(write("log_inprogress_0", HEADER, huge)))
                .hasMessageContaining("invalid record length");
    }

    @Test
    void takesAHeaderThatWasNotWrittenToItsEndForAnEmptySegment() throws Exception {
        assertThat(read(write("log_inprogress_0", Arrays.copyOf(HEADER, 5)))).isEmpty();
        assertThat(read(write("log_inprogress_0", new byte[0]))).isEmpty();
        assertThat(Files.exists(directory.resolve("log_inprogress_0"))).isTrue();
        assertThatThrownBy(() -> read(write("log_inprogress_0", "RaftLog2".getBytes(US_ASCII))))
                .hasMessageContaining("invalid segment header");
    }

    @Test
    void refusesEntriesThatAreOutOfPlaceOrMissing() throws Exception {
        assertThatThrownBy(() -> entries(write("log_inprogress_0", HEADER, record(0), record(0))))
                .hasMessageContaining("entry 0 instead of entry 1");
        assertThatThrownBy(() -> entries(write("log_0-2", HEADER, record(0), record(1))))
                .hasMessageContaining("entries 2 to 2 are missing");
        assertThat(entries(write("log_0-1", HEADER, record(0), record(1), record(7))))
                .containsExactly(0L, 1L);
    }

    private List<Long> read(Path file) throws Exception {
        return read(file, true, () -> {});
    }

    private static List<Long> read(Path file, boolean mayBeWritten, Runnable pause) throws Exception {
        List<Long> indices = new ArrayList<>();
        try (FileChannel channel = FileChannel.open(file)) {
            RecordReader reader = new RecordReader(file, channel, mayBeWritten, pause);
            if (reader.hasHeader()) {
                for (StoredEntry entry = reader.next(); entry != null; entry = reader.next()) {
                    indices.add(entry.index());
                }
            }
        }
        return indices;
    }

    private static List<Long> entries(Path file) throws Exception {
        List<Long> indices = new ArrayList<>();
        try (SegmentFile segment = new SegmentFile(SegmentName.of(file).orElseThrow())) {
            segment.read(entry -> indices.add(entry.index()));
        }
        return indices;
    }

    private Path write(String name, byte[]... parts) {
        Path file = directory.resolve(name);
        rewrite(file, parts);
        return file;
    }

    private static void rewrite(Path file, byte[]... parts) {
        try {
            Files.write(file, Records.join(parts));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
