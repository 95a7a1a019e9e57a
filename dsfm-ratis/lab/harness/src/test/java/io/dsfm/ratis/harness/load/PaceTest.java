package io.dsfm.ratis.harness.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class PaceTest {

    @Test
    void fixesDueTimesInAdvance() {
        Pace pace = Pace.fixed(1_000, 500);

        assertThat(pace.isUnbounded()).isFalse();
        assertThat(pace.next(0)).isEqualTo(500);
        assertThat(skip(pace, 2).next(9_000_000)).isEqualTo(3_000_500);
    }

    @Test
    void postponesTheRemainingRequests() {
        Pace pace = skip(Pace.fixed(1_000, 0), 1);

        pace.postpone(7);

        assertThat(pace.next(0)).isEqualTo(1_000_007);
    }

    @Test
    void anExpeditedRequestIsDueNowAndLaterOnesMoveWithIt() {
        Pace pace = skip(Pace.fixed(1_000, 0), 5);

        pace.expedite(1_000_000);

        assertThat(pace.next(0)).isEqualTo(1_000_000);
        assertThat(pace.next(0)).isEqualTo(2_000_000);
    }

    @Test
    void anOverdueRequestKeepsItsDueTimeWhenExpedited() {
        Pace pace = skip(Pace.fixed(1_000, 0), 5);

        pace.expedite(9_000_000);

        assertThat(pace.next(0)).isEqualTo(5_000_000);
    }

    @Test
    void isUnboundedWithoutARate() {
        assertThat(Pace.fixed(0, 500).isUnbounded()).isTrue();
    }

    @Test
    void aStaggeredPaceKeepsItsMeanRateAndDoesNotMakeUpLostTime() {
        Pace pace = skip(Pace.staggered(1_000, new Random(1), 0), 9_999);

        assertThat(pace.next(0)).isBetween(9_800_000_000L, 10_200_000_000L);
        assertThat(pace.next(60_000_000_000L)).isBetween(60_000_000_000L, 60_002_000_000L);
    }

    private static Pace skip(Pace pace, int requests) {
        for (int i = 0; i < requests; i++) {
            pace.next(0);
        }
        return pace;
    }
}
