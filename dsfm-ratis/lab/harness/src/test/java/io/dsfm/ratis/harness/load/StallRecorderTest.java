package io.dsfm.ratis.harness.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.harness.load.StallRecorder.Period;
import org.junit.jupiter.api.Test;

final class StallRecorderTest {

    private static final long MS = 1_000_000;

    private final StallRecorder recorder = new StallRecorder(0);

    @Test
    void onlyGapsAboveTheLimitCountAndAtTheirFullLength() {
        recorder.record(0, 20 * MS, true);
        recorder.record(MS, 50 * MS, true);
        recorder.record(2 * MS, 51 * MS, true);

        assertThat(recorder.endPeriod(52 * MS)).isEqualTo(new Period(0, 52 * MS, 49 * MS, 30 * MS, 0));
    }

    @Test
    void failuresDoNotEndAStall() {
        recorder.record(0, 15 * MS, false);
        recorder.record(15 * MS, 30 * MS, false);
        assertThat(recorder.hasAnsweredSince(0)).isFalse();
        recorder.record(44 * MS, 45 * MS, true);

        assertThat(recorder.endPeriod(45 * MS)).isEqualTo(new Period(0, 45 * MS, 15 * MS, 45 * MS, 2));
    }

    @Test
    void stallThatSpansPeriodsCountsOnce() {
        assertThat(recorder.endPeriod(100 * MS)).isEqualTo(new Period(0, 100 * MS, 100 * MS, 100 * MS, 0));
        recorder.record(0, 150 * MS, true);

        assertThat(recorder.endPeriod(150 * MS)).isEqualTo(new Period(100 * MS, 150 * MS, 150 * MS, 50 * MS, 0));
        assertThat(recorder.total()).isEqualTo(new Period(0, 150 * MS, 150 * MS, 150 * MS, 0));
    }

    @Test
    void answersRecordedOutOfOrderAddNoStall() {
        recorder.record(18 * MS, 19 * MS, true);
        recorder.record(0, MS, true);

        assertThat(recorder.hasAnsweredSince(18 * MS)).isTrue();
        assertThat(recorder.hasAnsweredSince(19 * MS)).isFalse();
        assertThat(recorder.endPeriod(30 * MS).stalledNanos()).isZero();
    }
}
