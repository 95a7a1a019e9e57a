package io.dsfm.ratis.raft.segment;

import static io.dsfm.ratis.raft.segment.Records.HEADER;
import static io.dsfm.ratis.raft.segment.Records.join;
import static io.dsfm.ratis.raft.segment.Records.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.raft.segment.SegmentSurvey.TornWrite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directories of segments as disks, power cuts and people leave them. */
@Tag("slow")
final class SegmentSurveyTest {

    private static final String OPEN = "log_inprogress_0";
    private static final int SECTOR_BYTES = 512;
    private static final int NONE = -1;

    @TempDir
    private Path directory;

    @Test
    void findsNothingWrongWithALogThatIsWhole() throws Exception {
        write("log_0-1", HEADER, record(0), record(1));
        write("log_inprogress_2", HEADER, record(2), new byte[5_000]);

        SegmentSurvey survey = SegmentSurvey.of(directory, NONE);

        assertThat(survey).isEqualTo(new SegmentSurvey(List.of(), null, 2, 1));
    }

    @Test
    void everyCutOfTheLastRecordIsAnUnfinishedWriteWhateverIsBehindIt() throws Exception {
        byte[] last = record(1, bytes(new Random(1), 40));
        byte[] garbage = bytes(new Random(2), 700);
        for (int length = 1; length < last.length; length++) {
            byte[] cut = Arrays.copyOf(last, length);
            for (byte[] behind : new byte[][] {{}, new byte[900], garbage}) {
                write(OPEN, HEADER, record(0), cut, behind);

                SegmentSurvey survey = SegmentSurvey.of(directory, NONE);

                assertThat(survey.damage()).as("cut to %s", length).isEmpty();
                assertThat(survey.tornWrite())
                        .isEqualTo(
                                new TornWrite(directory.resolve(OPEN), HEADER.length + record(0).length, 1, 1, false));
                assertThat(survey.lastIndex()).isZero();
            }
        }
    }

    /** A power cut leaves each sector of what was not forced written or not, in any order. */
    @Test
    void keepsEverythingThatWasForcedHoweverTheRestWasWritten() throws Exception {
        for (int seed = 0; seed < 400; seed++) {
            Random random = new Random(seed);
            byte[] forced = HEADER;
            int index = 0;
            for (int count = random.nextInt(20); index < count; index++) {
                forced = join(forced, record(index, bytes(random, random.nextInt(300))));
            }
            byte[] all = forced;
            for (int count = 1 + random.nextInt(60), i = 0; i < count; i++) {
                all = join(all, record(index + i, bytes(random, random.nextInt(300))));
            }
            byte[] left = Arrays.copyOf(all, all.length + 1_000);
            for (int start = 0; start < all.length; start += SECTOR_BYTES) {
                int from = Math.max(start, forced.length); // what was there before stays as it was
                if (from < start + SECTOR_BYTES && random.nextInt(3) == 0) {
                    Arrays.fill(left, from, Math.min(start + SECTOR_BYTES, left.length), (byte) 0);
                }
            }
            write(OPEN, left);

            SegmentSurvey survey = SegmentSurvey.of(directory, NONE);

            assertThat(survey.damage()).as("seed %s", seed).isEmpty();
            assertThat(survey.lastIndex()).as("seed %s", seed).isGreaterThanOrEqualTo(index - 1);
        }
    }

    @Test
    void aChangedBitInAnyRecordIsDamageAndNotAnUnfinishedWrite() throws Exception {
        byte[][] records = new byte[6][];
        Arrays.setAll(records, i -> record(i, bytes(new Random(i), 60)));
        byte[] whole = join(HEADER, join(records));
        int lastRecord = whole.length - records[5].length;
        for (int at = 0; at < whole.length; at++) {
            if (at == lastRecord || at == whole.length - 1) {
                continue; // the length of the last record says where it ends, and its last byte whether it got there
            }
            byte[] changed = Arrays.copyOf(whole, whole.length + 600);
            changed[at] ^= 4;
            write(OPEN, changed);

            SegmentSurvey survey = SegmentSurvey.of(directory, NONE);

            assertThat(survey.damage()).as("byte %s", at).hasSize(1);
            assertThat(survey.damage().get(0)).contains(OPEN);
            assertThat(survey.tornWrite()).isNull();
        }
    }

    @Test
    void moreThanOneWriteBehindAHoleIsDamage() throws Exception {
        byte[] log = HEADER;
        for (int i = 0; i < 200; i++) {
            log = join(log, record(i, bytes(new Random(i), 200)));
        }
        Arrays.fill(log, 4 * SECTOR_BYTES, 6 * SECTOR_BYTES, (byte) 0);
        write(OPEN, log);

        assertThat(SegmentSurvey.of(directory, NONE).damage()).hasSize(1);
    }

    @Test
    void namesWhatIsMissingUnlessASnapshotHoldsIt() throws Exception {
        write("log_2-3", HEADER, record(2), record(3));
        write("log_6-6", HEADER, record(6));

        assertThat(SegmentSurvey.of(directory, NONE).damage())
                .containsExactly(
                        "entries 0 to 1 are missing before " + directory.resolve("log_2-3"),
                        "entries 4 to 5 are missing before " + directory.resolve("log_6-6"));
        assertThat(SegmentSurvey.of(directory, 1).damage()).hasSize(1);
        assertThat(SegmentSurvey.of(directory, 5).damage()).isEmpty();
    }

    @Test
    void namesAClosedSegmentThatIsEmptyOrCutShortAndLeavesItThere() throws Exception {
        for (byte[] left : new byte[][] {{}, HEADER, join(HEADER, record(0)), new byte[300]}) {
            write("log_0-1", left);
            write("log_inprogress_2", HEADER, record(2));

            assertThat(SegmentSurvey.of(directory, NONE).damage()).hasSize(1);
            assertThat(SegmentSurvey.of(directory, NONE).damage().get(0)).contains("log_0-1");
            assertThat(Files.readAllBytes(directory.resolve("log_0-1"))).isEqualTo(left);
        }
    }

    private void write(String name, byte[]... parts) throws IOException {
        Files.write(directory.resolve(name), join(parts));
    }

    /** No zeros among them: those are what a disk leaves that has not written. */
    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (1 + random.nextInt(255));
        }
        return bytes;
    }
}
