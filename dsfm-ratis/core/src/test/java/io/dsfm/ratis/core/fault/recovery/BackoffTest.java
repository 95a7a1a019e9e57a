package io.dsfm.ratis.core.fault.recovery;

import static io.dsfm.ratis.core.fault.recovery.Backoff.DELAY_NANOS_MAX;
import static io.dsfm.ratis.core.fault.recovery.Backoff.DELAY_NANOS_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BackoffTest {

    @Test
    void theDelayDoublesUpToItsLimitAndStartsOverAfterAQuietPeriod() {
        Backoff backoff = new Backoff();
        long nowNanos = -5;
        for (int attempt = 0; attempt < 20; attempt++) {
            assertThat(backoff.isDue(nowNanos)).isTrue();
            backoff.onAttempt(nowNanos, nowNanos);
            nowNanos += Math.min(DELAY_NANOS_MIN << attempt, DELAY_NANOS_MAX);
            assertThat(backoff.isDue(nowNanos - 1)).isFalse();
        }

        nowNanos += DELAY_NANOS_MAX + 1;
        backoff.onAttempt(nowNanos, nowNanos);

        assertThat(backoff.isDue(nowNanos + DELAY_NANOS_MIN)).isTrue();
    }
}
