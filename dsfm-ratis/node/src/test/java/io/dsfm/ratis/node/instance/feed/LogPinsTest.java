package io.dsfm.ratis.node.instance.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class LogPinsTest {

    private final AtomicLong nanos = new AtomicLong();
    private final LogPins pins = new LogPins(nanos::get);

    @Test
    void keepsWhatTheSlowestReaderNeeds() {
        try (LogPins.Pin fast = pins.pin();
                LogPins.Pin slow = pins.pin()) {
            fast.moveTo(80);
            assertThat(pins.purgeableThrough(100)).isZero();
            slow.moveTo(30);
            assertThat(pins.purgeableThrough(100)).isEqualTo(30);
        }
        assertThat(pins.purgeableThrough(100)).isEqualTo(100);
    }

    @Test
    void aStuckReaderCannotFillTheDisk() {
        pins.pin().moveTo(30);

        nanos.set(TimeUnit.HOURS.toNanos(1));

        assertThat(pins.purgeableThrough(100)).isEqualTo(100);
    }
}
