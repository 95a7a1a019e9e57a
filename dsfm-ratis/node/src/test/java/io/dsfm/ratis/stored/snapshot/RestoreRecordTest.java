package io.dsfm.ratis.stored.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.stored.snapshot.RestoreRecord.Attempt;
import io.dsfm.ratis.stored.snapshot.RestoreRecord.Outcomes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoreRecordTest {
    private static final SnapshotMark EARLY = new SnapshotMark(10, 1);
    private static final SnapshotMark LATE = new SnapshotMark(20, 2);

    @TempDir
    private Path directory;

    @Test
    void aFailureOutlastsAFallbackAndEndsWithARestoreOfTheSameSnapshot() {
        RestoreRecord record = new RestoreRecord(directory);
        record.onRefused(LATE, "a");

        record.onRestored(EARLY, "a");
        assertThat(record.outcomes().failures()).containsOnlyKeys("a");

        record.onRestored(LATE, "b");
        assertThat(record.outcomes().failures()).isEmpty();
    }

    @Test
    void aRestoreEndsAFailureThatANodeWithAFastClockHasReported() {
        RestoreRecord record = new RestoreRecord(directory);
        record.learn(new Outcomes(Attempt.NONE, Map.of("a", new Attempt(LATE.index(), Long.MAX_VALUE / 2))));

        record.onRestored(LATE, "a");

        assertThat(record.outcomes().failures()).isEmpty();
    }

    @Test
    void otherBytesOfTheSameEntryAreNotKnown() {
        RestoreRecord record = new RestoreRecord(directory);
        record.onRestored(LATE, "a");

        assertThat(record.readersOf(LATE)).isEqualTo(1);
        assertThat(record.readersOf(new SnapshotMark(LATE.index(), 3))).isZero();
    }

    @Test
    void membersAgreeInWhateverOrderTheyHearOfRestores() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            List<Outcomes> reports = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                Attempt attempt = new Attempt(1 + random.nextInt(3), random.nextInt(4));
                reports.add(
                        random.nextInt(3) == 0
                                ? new Outcomes(attempt, Map.of())
                                : new Outcomes(Attempt.NONE, Map.of("v" + random.nextInt(2), attempt)));
            }
            Outcomes first = reports.stream().reduce(Outcomes.NONE, Outcomes::merge);

            Collections.shuffle(reports, random);

            assertThat(reports.stream().reduce(Outcomes.NONE, Outcomes::merge))
                    .as("seed %d", seed)
                    .isEqualTo(first);
        }
    }

    @Test
    void survivesARestartAndCountsAsEmptyIfDamaged() throws IOException {
        RestoreRecord record = new RestoreRecord(directory);
        record.onRestored(EARLY, "a");
        record.onRefused(LATE, "b");
        record.save();

        assertThat(loaded().outcomes()).isEqualTo(record.outcomes());
        assertThat(loaded().readersOf(EARLY)).isEqualTo(1);

        Path file = directory.resolve("restores");
        Files.writeString(file, Files.readString(file).replace("restored 10", "restored 20"));
        assertThat(loaded().outcomes()).isEqualTo(Outcomes.NONE);
    }

    private RestoreRecord loaded() throws IOException {
        RestoreRecord record = new RestoreRecord(directory);
        record.load();
        return record;
    }
}
