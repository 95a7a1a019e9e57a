package io.dsfm.ratis.api.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ForwardTimeoutTest {

    @Test
    void thePortGivesUpShortlyBeforeItsCaller() {
        assertThat(Forwarder.groupTimeout(Duration.ofMillis(100))).isEqualTo(Duration.ofMillis(90));
        assertThat(Forwarder.groupTimeout(Duration.ofSeconds(60))).isEqualTo(Duration.ofMillis(59_750));
        assertThat(Forwarder.groupTimeout(null)).isEqualTo(Duration.ofSeconds(10));
    }

    @Test
    void extremeTimeoutsDoNotOverflow() {
        assertThat(Forwarder.groupTimeout(Duration.ofSeconds(Long.MIN_VALUE))).isZero();
        assertThat(Forwarder.groupTimeout(Duration.ofSeconds(Long.MAX_VALUE))).isGreaterThan(Duration.ofDays(1));
    }
}
