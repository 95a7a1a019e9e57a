package io.dsfm.ratis.raft.segment;

import static io.dsfm.ratis.raft.segment.Records.HEADER;
import static io.dsfm.ratis.raft.segment.Records.join;
import static io.dsfm.ratis.raft.segment.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OpenSegmentsTest {

    private static final int SECTOR_BYTES = 512;

    @TempDir
    private Path directory;

    private final List<Long> read = new ArrayList<>();

    @Test
    void goesOnFromASnapshotUpToTheFirstGap() throws Exception {
        write("log_0-1", record(0), record(1));
        write("log_2-3", record(2), record(3));
        write("log_4-4", record(4));
        write("log_inprogress_6", record(6));

        assertThat(readBehind(-1, true))
                .contains("entries 5 to 5 are missing before")
                .contains("log_inprogress_6");
        assertThat(read).containsExactly(0L, 1L, 2L, 3L, 4L);
        assertThat(readBehind(2, true)).contains("entries 5 to 5 are missing");
        assertThat(read).containsExactly(3L, 4L);
        assertThat(readBehind(5, true)).isEmpty();
        assertThat(read).containsExactly(6L);
    }

    @Test
    void aSnapshotBehindWhichAllIsMissingStandsAlone() throws Exception {
        write("log_0-1", record(0), record(1));
        write("log_inprogress_6", record(6));

        assertThat(readBehind(3, true)).contains("entries 4 to 5 are missing");
        assertThat(read).isEmpty();
    }

    /** A power cut leaves each sector of what was not forced written or not. */
    @Test
    void whatAPowerCutLeavesIsNoDamageOnceNoNodeWrites() throws Exception {
        byte[] filled = new byte[300];
        Arrays.fill(filled, (byte) 1);
        byte[] log = HEADER;
        for (int i = 0; i < 12; i++) {
            log = join(log, record(i, filled));
        }
        Arrays.fill(log, 4 * SECTOR_BYTES, 5 * SECTOR_BYTES, (byte) 0);
        Files.write(directory.resolve("log_inprogress_0"), log);

        assertThat(readBehind(-1, true)).isEmpty();
        assertThat(read)
                .isEqualTo(LongStream.range(0, (4 * SECTOR_BYTES - HEADER.length) / record(1, filled).length)
                        .boxed()
                        .toList());
    }

    @Test
    void aChangedLastRecordIsDamageOnceNoNodeWrites() throws Exception {
        byte[] last = record(1, new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9});
        last[last.length - 6] ^= 4;
        write("log_inprogress_0", record(0), last, new byte[600]);

        assertThatThrownBy(() -> readBehind(-1, true))
                .isInstanceOf(DamagedSegmentException.class)
                .hasMessageContaining("the last record is corrupt");
        assertThat(read).containsExactly(0L);
        assertThat(readBehind(-1, false)).isEmpty(); // a node may be writing it at this moment
    }

    /** Gives the gap at the end. */
    private String readBehind(long coveredIndex, boolean isStopped) throws Exception {
        read.clear();
        try (OpenSegments segments = OpenSegments.after(directory, coveredIndex, isStopped)) {
            segments.read(coveredIndex + 1, entry -> read.add(entry.index()));
            return segments.missing();
        }
    }

    private void write(String name, byte[]... records) throws Exception {
        Files.write(directory.resolve(name), join(HEADER, join(records)));
    }
}
