package io.dsfm.ratis.stored.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class OutageTest {

    private final Outage outage = new Outage(0);

    @Test
    void warnsAfterThreeSecondsAndThenEveryThirty() {
        assertThat(outage.isWarningDue(2_999)).isFalse();
        assertThat(outage.isWarningDue(3_000)).isTrue();

        outage.onWarned(3_000);

        assertThat(outage.hasWarned()).isTrue();
        assertThat(outage.isWarningDue(32_999)).isFalse();
        assertThat(outage.isWarningDue(33_000)).isTrue();
        assertThat(outage.lengthMillis(33_000)).isEqualTo(33_000);
    }

    @Test
    void startsAgainAfterASuccess() {
        outage.onWarned(3_000);

        outage.onSuccess(4_000);

        assertThat(outage.hasWarned()).isFalse();
        assertThat(outage.isWarningDue(6_999)).isFalse();
        assertThat(outage.isWarningDue(7_000)).isTrue();
        assertThat(outage.lengthMillis(7_000)).isEqualTo(3_000);
    }
}
