package io.dsfm.check.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ScheduleTest {

    private static final List<Fault> ALL = List.of(Fault.values());

    @Test
    void theSeedDecidesEveryFault() throws Exception {
        assertThat(Schedule.of(1, ALL, 2, true)).isEqualTo(Schedule.of(1, ALL, 2, true));
        assertThat(Schedule.of(1, ALL, 2, true).strikes())
                .isNotEqualTo(Schedule.of(2, ALL, 2, true).strikes());
    }

    @Test
    void aRoundHasEachFaultOnce() throws Exception {
        assertThat(Schedule.of(1, ALL, 1, false).strikes())
                .map(Schedule.Strike::fault)
                .containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void theIsolatedLeaderIsTheNodeThatIsSlowToStepDown() throws Exception {
        Schedule schedule = Schedule.of(1, List.of(Fault.ISOLATED_LEADER), Schedule.ROUNDS_MAX, false);

        assertThat(schedule.strikes()).map(Schedule.Strike::leader).containsOnly(Schedule.PATIENT_NODE);
    }

    @Test
    void evenASingleFaultHasTheDeploy() throws Exception {
        assertThat(Schedule.of(1, List.of(Fault.KILL), 1, true).strikes())
                .map(Schedule.Strike::prelude)
                .containsExactly(Schedule.Prelude.DEPLOY);
    }

    /** A node keeps 100 snapshots, of which the first must be that of the initial state. */
    @Test
    void theLongestRunKeepsItsWholeLog() throws Exception {
        assertThat(Schedule.of(1, ALL, Schedule.ROUNDS_MAX, false).strikes()).hasSizeLessThan(90);
        assertThatThrownBy(() -> Schedule.of(1, ALL, Schedule.ROUNDS_MAX + 1, false))
                .hasMessageContaining("accepted: 1 to 10");
    }

    @Test
    void namesTheAcceptedFaults() {
        assertThatThrownBy(() -> Fault.parseAll(List.of("kill", "fire")))
                .hasMessageContainingAll("'fire'", "partition, isolated-leader, kill");
    }
}
