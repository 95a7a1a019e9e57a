package io.dsfm.ratis.peers.dsfm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peers.DelayLine.Traffic;
import io.dsfm.ratis.peers.Work;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow") // a plain `mvn verify` does not build this module
final class NetworkScenarioTest {

    @Test
    void workTakesTheGivenTime() {
        AtomicLong nanos = new AtomicLong();

        Work.spin(200, () -> nanos.addAndGet(100));

        assertThat(nanos).hasValue(200_100);
    }

    @Test
    void timeWithoutACoreDoesNotCountAsWork() {
        long preemptedNanos = 3_000_000;
        AtomicLong nanos = new AtomicLong();

        Work.spin(200, () -> nanos.addAndGet(nanos.get() == 50_000 ? preemptedNanos : 100));

        assertThat(nanos.get() - preemptedNanos).isBetween(195_000L, 200_100L);
    }

    @Test
    void aMeasurementCountsOnlyIfItsPacketsGotTheDelay() {
        assertThat(new Traffic(1_000, 0, 255, 900, 0).problems(250)).isEmpty();
        assertThat(new Traffic(0, 0, 0, 0, 0).problems(250)).containsExactly("no packet between nodes was delayed");
        assertThat(new Traffic(1_000, 0, 200, 900, 0).problems(250))
                .containsExactly("the median delay was 200 us instead of 250");
        assertThat(new Traffic(1_000, 3, 300, 900, 0).problems(250))
                .containsExactly("the median delay was 300 us instead of 250", "the delay line dropped 3 packets");
    }
}
