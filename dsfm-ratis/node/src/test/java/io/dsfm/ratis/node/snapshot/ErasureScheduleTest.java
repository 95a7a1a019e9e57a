package io.dsfm.ratis.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.Erasure;
import io.dsfm.ratis.node.release.stream.ResultErasure;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ErasureScheduleTest {

    /** The ends of the accepted range, and both sides of the caps on the poll and on the grace period. */
    private static final List<Duration> LIMITS = Stream.of("PT5S", "PT239S", "PT321S", "P15D", "P1825D")
            .map(Duration::parse)
            .toList();

    static Stream<ErasureSchedule> schedules() {
        return LIMITS.stream()
                .flatMap(log -> LIMITS.stream().map(results -> new Erasure(Duration.ofDays(3_650), log, results)))
                .map(ErasureSchedule::new);
    }

    @ParameterizedTest
    @MethodSource("schedules")
    void anEntryIsGoneWithinTheLimit(ErasureSchedule schedule) {
        long segmentNanos = schedule.stepNanos() + schedule.pollNanos();
        long replacementNanos = Math.max(slowestWriteNanos(schedule), schedule.graceNanos());
        long dueNanos = Math.max(schedule.retentionNanos(), schedule.snapshotIntervalNanos() + replacementNanos);
        long snapshotNanos = dueNanos + replacementNanos + 2 * schedule.pollNanos();

        assertThat(segmentNanos + snapshotNanos)
                .isLessThan(schedule.limits().log().toNanos());
    }

    /** Otherwise no snapshot would ever qualify, and nothing would be deleted. */
    @ParameterizedTest
    @MethodSource("schedules")
    void aPollSeesEachSnapshotWhileItMayBeTheOldest(ErasureSchedule schedule) {
        long idleNanos = schedule.stepNanos() + schedule.pollNanos(); // the age of an idle group's last entry
        long writtenNanos = idleNanos + slowestWriteNanos(schedule);

        assertThat(schedule.mayBeOldest(writtenNanos + schedule.pollNanos())).isTrue();
        assertThat(schedule.mayBeOldest(schedule.graceNanos() + schedule.pollNanos()))
                .isTrue();
        assertThat(schedule.mayBeOldest(schedule.graceNanos() - 1)).isFalse();
        assertThat(schedule.mayBeOldest(schedule.retentionNanos())).isFalse();
    }

    @ParameterizedTest
    @MethodSource("schedules")
    void pollsOftenEnoughForTheResultStream(ErasureSchedule schedule) {
        long neededNanos = ResultErasure.pollNanos(schedule.limits().results().toNanos());

        assertThat(schedule.pollNanos()).isPositive().isLessThanOrEqualTo(neededNanos);
    }

    /** The manual allows a quarter of {@code erasure.log}. */
    private static long slowestWriteNanos(ErasureSchedule schedule) {
        return schedule.limits().log().toNanos() / 4;
    }
}
