package io.dsfm.ratis.core.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.sim.Rules.FaultProfile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first seeds of {@link SimulationTest}, few enough for a plain {@code mvn verify}. */
final class ShortSimulationTest {

    private static final int SEEDS = 50;

    @ParameterizedTest
    @EnumSource
    void noInvariantIsViolated(FaultProfile faults) throws InterruptedException {
        assertThat(Runs.until(new Rules().in(faults), seed -> seed > SEEDS)).isEqualTo(SEEDS);
    }
}
