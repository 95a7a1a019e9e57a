package io.dsfm.ratis.api.forward;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PatienceTest {

    @Test
    void thePortGivesUpShortlyBeforeItsCaller() {
        assertThat(Forwarder.patience(Duration.ofMillis(100))).isEqualTo(Duration.ofMillis(90));
        assertThat(Forwarder.patience(Duration.ofSeconds(60))).isEqualTo(Duration.ofMillis(59_750));
        assertThat(Forwarder.patience(null)).isEqualTo(Duration.ofSeconds(10));
    }

    @Test
    void extremeTimeoutsDoNotOverflow() {
        assertThat(Forwarder.patience(Duration.ofSeconds(Long.MIN_VALUE))).isZero();
        assertThat(Forwarder.patience(Duration.ofSeconds(Long.MAX_VALUE))).isGreaterThan(Duration.ofDays(1));
    }
}
