package io.dsfm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.harness.load.Interval;
import io.dsfm.ratis.harness.process.PeriodicPauses.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

/** What is blamed on instances that stand still, and what on the machine. */
final class StallImpactTest {

    private static final long START_NANOS = -5_000_000_000L;
    private static final long MILLIS = 1_000_000;

    /** Five seconds; in each, instances stand still for 200 ms after 750 ms, and the shell takes 20 ms before that. */
    private static StallImpact waits(IntToLongFunction medianMillis, IntToLongFunction p99Millis) {
        List<Interval> intervals = new ArrayList<>();
        List<Span> spans = new ArrayList<>();
        for (int number = 0; number < 50; number++) {
            long median = medianMillis.applyAsLong(number % 10) * MILLIS;
            long p99 = p99Millis.applyAsLong(number % 10) * MILLIS;
            intervals.add(new Interval(number, 250, 250, median, p99, p99));
        }
        for (int second = 0; second < 5; second++) {
            long begin = START_NANOS + second * 1_000L * MILLIS + 730 * MILLIS;
            spans.add(new Span(begin, begin + 220 * MILLIS));
        }
        return StallImpact.of(intervals, START_NANOS, spans);
    }

    @Test
    void onlyIntervalsWithinAStandstillAreComparedAndOnlyWithThoseOutside() {
        StallImpact waits = waits(place -> place, place -> place);

        assertThat(waits.paused()).extracting(Interval::number).containsExactly(8, 18, 28, 38, 48);
        assertThat(waits.unpaused()).hasSize(35).noneMatch(interval -> interval.number() % 10 > 6);
    }

    @Test
    void resultsThatWaitForAnInstanceAreFound() {
        StallImpact waits = waits(place -> place == 8 ? 60 : 2, place -> place == 8 ? 100 : 5);

        assertThat(waits.isHeld()).isTrue();
        assertThat(waits.isSlowed(8 * MILLIS)).isTrue();
    }

    @Test
    void aFewThatWaitAreFoundToo() {
        StallImpact waits = waits(place -> 2, place -> place == 8 ? 30 : 5);

        assertThat(waits.isDelayed()).isFalse();
        assertThat(waits.isHeld()).isFalse();
        assertThat(waits.isSlowed(8 * MILLIS)).isTrue();
        assertThat(waits.isSlowed(40 * MILLIS)).isFalse();
    }

    @Test
    void whatABusyMachineDoesAtAnyTimeIsNotBlamedOnTheInstances() {
        StallImpact waits = waits(place -> place == 8 ? 55_200 : 55_000, place -> 56_000);

        assertThat(waits.isDelayed()).isTrue();
        assertThat(waits.isHeld()).isFalse();
        assertThat(waits.isSlowed(8 * MILLIS)).isFalse();
    }
}
