package io.dsfm.ratis.node.release.stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ProgressScheduleTest {

    private final ProgressSchedule schedule = new ProgressSchedule();

    @Test
    void aPauseInABurstLeavesARoundForItsEndButNoThird() {
        assertThat(startsRoundAfterResultAt(60_000)).isTrue();
        assertThat(startsRoundAfterResultAt(61_000)).isTrue();
        assertThat(startsRoundAfterResultAt(62_000)).isFalse();
        assertThat(startsRoundAfterResultAt(70_000)).isTrue();
    }

    private boolean startsRoundAfterResultAt(long millis) {
        schedule.onResults(1, MILLISECONDS.toNanos(millis));
        return schedule.tryStartRound(1_000, Long.MAX_VALUE, MILLISECONDS.toNanos(millis + 500));
    }
}
