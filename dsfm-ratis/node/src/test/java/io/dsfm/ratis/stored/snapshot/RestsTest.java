package io.dsfm.ratis.stored.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RestsTest {

    private static final long STEP_NANOS = 500_000;

    private final Rests rests = new Rests();

    @Test
    void restsInProportionToTheWork() {
        assertThat(rests.nanosAfter(STEP_NANOS)).isEqualTo(Rests.REST_PER_WORK * STEP_NANOS);
    }

    @Test
    void doesNotMultiplyALongWait() {
        assertThat(rests.nanosAfter(Rests.TOTAL_NANOS_MAX)).isEqualTo(Rests.REST_NANOS_MAX);
    }

    @Test
    void stopsRestingOnceTheTotalIsUsedUp() {
        rests.onRested(Rests.TOTAL_NANOS_MAX - 1);
        assertThat(rests.nanosAfter(STEP_NANOS)).isEqualTo(1);

        rests.onRested(STEP_NANOS);
        assertThat(rests.nanosAfter(STEP_NANOS)).isZero();
    }
}
