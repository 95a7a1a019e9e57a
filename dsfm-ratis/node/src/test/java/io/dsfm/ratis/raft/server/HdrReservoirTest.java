package io.dsfm.ratis.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.com.codahale.metrics.Snapshot;
import org.junit.jupiter.api.Test;

final class HdrReservoirTest {

    private static final long MICRO = 1_000;

    private final HdrReservoir times = new HdrReservoir();

    @Test
    void hasTheQuantilesToOnePercent() {
        for (int i = 1; i <= 1_000; i++) {
            times.update(i * MICRO);
        }

        Snapshot snapshot = times.getSnapshot();

        assertThat(snapshot.size()).isEqualTo(1_000);
        assertThat(snapshot.getMedian()).isBetween(495.0 * MICRO, 505.0 * MICRO);
        assertThat(snapshot.get99thPercentile()).isBetween(980.0 * MICRO, 1_000.0 * MICRO);
        assertThat(snapshot.getValues()).hasSize(1_000).isSorted();
    }

    @Test
    void takesWhatNoClockShouldGive() {
        times.update(-5);
        times.update(Long.MAX_VALUE);

        assertThat(times.getSnapshot().getMin()).isZero();
        assertThat(times.getSnapshot().getMax()).isGreaterThanOrEqualTo(TimeUnit.SECONDS.toNanos(59));
    }

    @Test
    void forgetsWhatIsOlderThanTheLookBeforeTheLast() {
        long minute = TimeUnit.MINUTES.toNanos(1);
        long now = System.nanoTime();
        times.update(MICRO);

        assertThat(times.snapshot(now + minute).size()).isEqualTo(1);
        times.update(MICRO);
        assertThat(times.snapshot(now + minute + 1).size()).isEqualTo(2);
        assertThat(times.snapshot(now + 2 * minute + 1).size()).isEqualTo(1);
        assertThat(times.snapshot(now + 3 * minute + 2).size()).isZero();
    }
}
