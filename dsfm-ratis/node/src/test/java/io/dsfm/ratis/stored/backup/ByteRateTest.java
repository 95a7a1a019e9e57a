package io.dsfm.ratis.stored.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ByteRateTest {

    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5); // System.nanoTime may overflow
    private final ByteRate.Pace pace = new ByteRate(1_000_000).new Pace(clock::get);

    @Test
    void waitsAsLongAsTheBytesMayTake() {
        assertThat(pace.nanosAfter(250_000)).isEqualTo(millis(250));
        clock.addAndGet(millis(100));
        assertThat(pace.nanosAfter(100_000)).isEqualTo(millis(250));
    }

    @Test
    void makesUpForNoPause() {
        clock.addAndGet(millis(60_000));

        assertThat(pace.nanosAfter(500_000)).isEqualTo(millis(500));
    }

    @Test
    void waitsForNothingWithoutABound() {
        assertThat(new ByteRate(0).new Pace(clock::get).nanosAfter(Long.MAX_VALUE))
                .isZero();
    }

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
