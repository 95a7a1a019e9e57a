package io.dsfm.demo.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PhaseRecorderTest {

    private final PhaseRecorder phases = new PhaseRecorder();

    @Test
    void theColdStartLastsFiveSecondsFromTheFirstOrder() {
        order(0, 90);
        order(4_999, 5_100);
        order(5_000, 5_101);

        assertThat(orders()).isEqualTo(Map.of(Phase.COLD_START, 2L, Phase.STEADY_STATE, 1L));
    }

    @Test
    void aSlowOrderWithoutAFaultCountsForTheSteadyState() {
        order(0, 1);
        order(6_000, 9_000);

        assertThat(orders()).isEqualTo(Map.of(Phase.COLD_START, 1L, Phase.STEADY_STATE, 1L));
    }

    @Test
    void anOrderBelongsToAFailoverOrRecoveryThatOverlapsItsWait() {
        order(0, 1);
        order(9_990, 9_992);

        phases.beginFailover();
        phases.beginRecovery();
        order(9_999, 10_060); // in flight at the signal
        phases.endFailover(nanos(10_061));
        order(10_050, 10_070); // due during the failover
        order(10_062, 10_071);
        phases.endRecovery(nanos(14_000));
        order(13_999, 14_002); // due during the recovery
        order(14_001, 14_003);

        assertThat(orders())
                .isEqualTo(
                        Map.of(Phase.COLD_START, 1L, Phase.STEADY_STATE, 2L, Phase.FAILOVER, 2L, Phase.RECOVERY, 2L));
    }

    @Test
    void overlappingRecoveriesEndWithTheLastOne() {
        phases.beginRecovery();
        phases.beginRecovery();
        phases.endRecovery(nanos(100));
        order(200, 201);
        phases.endRecovery(nanos(300));
        order(301, 302);

        assertThat(orders()).isEqualTo(Map.of(Phase.RECOVERY, 1L, Phase.COLD_START, 1L));
    }

    private void order(long dueMillis, long resultMillis) {
        phases.record(nanos(dueMillis), nanos(resultMillis));
    }

    /** Negative, as {@link System#nanoTime} may be. */
    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis) - TimeUnit.HOURS.toNanos(1);
    }

    private Map<Phase, Long> orders() {
        Map<Phase, Long> orders = new EnumMap<>(Phase.class);
        phases.latencies().forEach((phase, latencies) -> orders.put(phase, latencies.getTotalCount()));
        return orders;
    }
}
