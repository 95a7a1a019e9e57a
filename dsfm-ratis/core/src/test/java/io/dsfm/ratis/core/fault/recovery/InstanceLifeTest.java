package io.dsfm.ratis.core.fault.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.fault.recovery.InstanceLife.Need;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.race.QuarantineReason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InstanceLifeTest {

    private static final long FAULT_INDEX = 7;

    private final InstanceLife life = new InstanceLife();

    /** The need is that with a snapshot from before the fault. */
    @ParameterizedTest
    @CsvSource({
        "pause, TRUSTED, NOTHING, true",
        "stall pause, LAGGING, NOTHING, true",
        "stall finish, REBUILDING, NOTHING, true",
        "stall finishTruncated, STOPPED, RESTORE, true",
        "stall releasedState finish, QUARANTINED, NOTHING, true",
        "stall releasedState pause, STOPPED, RESTORE, true",
        "leaveBehind finish, REBUILDING, NOTHING, true",
        "disagree, QUARANTINED, NOTHING, false",
        "disagree pause, STOPPED, LATER_STATE, false",
        "skip pause, STOPPED, RESTORE, true",
        "throw stall, STOPPED, LATER_STATE, false",
        "throw releasedState, STOPPED, RESTORE, true",
        "releasedState, TRUSTED, NOTHING, true",
        "lackVersion releasedState, STOPPED, VERSION, false",
        "dissent releasedState, STOPPED, VERDICT, false",
        "dissent lose, STOPPED, LATER_STATE, false",
        "dissent void, STOPPED, RESTORE, true",
        "throw rebuild offer, OFFERED, NOTHING, true",
        "throw rebuild offer readmit, TRUSTED, NOTHING, true",
        "throw rebuild offer disagree readmit, QUARANTINED, NOTHING, false",
        "throw rebuild offer rejectWrong pause, STOPPED, LATER_STATE, false",
        "throw rebuild offer rejectAhead pause, STOPPED, RESTORE, true",
        "throw rebuild offer throw rejectAhead, STOPPED, LATER_STATE, false",
        "throw reload disagree, RESTORING, NOTHING, true",
        "throw reload restored, TRUSTED, NOTHING, true",
        "throw reload unrestored, STOPPED, RESTORE, true",
        "reload fail unrestored, STOPPED, RETRY, false",
        "reload fail unrestored rebuild offer skip pause, STOPPED, RESTORE, true"
    })
    void eventsLeadToAStateAndANeed(String events, State state, Need need, boolean mayBeRight) {
        after(events);

        assertThat(life.state()).isEqualTo(state);
        assertThat(life.need(FAULT_INDEX - 1)).isEqualTo(need);
        assertThat(life.mayBeRight()).isEqualTo(mayBeRight);
    }

    @Test
    void aSnapshotOfTheFaultyEntryAllowsOneAttempt() {
        after("throw");
        assertThat(life.need(FAULT_INDEX)).isEqualTo(Need.RESTORE);

        life.allowRebuild(FAULT_INDEX - 1);
        assertThat(life.canRebuild()).isFalse();
        life.allowRebuild(FAULT_INDEX);
        assertThat(life.canRebuild()).isTrue();
        life.onRebuildTried();
        assertThat(life.canRebuild()).isFalse();
    }

    @Test
    void aSlowCallIsGivenUpOnlyForAReleasedState() {
        after("stall");
        assertThat(life.keepsState()).isTrue();
        assertThat(life.isCallGivenUp()).isFalse();

        after("releasedState");
        assertThat(life.keepsState()).isFalse();
        assertThat(life.isCallGivenUp()).isTrue();
    }

    @Test
    void onlyAReplacedStateCountsAsARebuild() {
        after("stall finish offer readmit");
        assertThat(life.rebuilds()).isZero();

        after("throw rebuild reload");
        assertThat(life.rebuilds()).isEqualTo(2);
    }

    @Test
    void theArbiterIsToldOfAFailureOnlyAfterTheOffer() {
        after("throw rebuild");
        assertThat(life.stop(FAULT_INDEX)).isFalse();

        after("rebuild offer");
        assertThat(life.stop(FAULT_INDEX)).isTrue();
    }

    private void after(String events) {
        for (String event : events.split(" ", -1)) {
            switch (event) {
                case "pause" -> life.betweenEntries(FAULT_INDEX);
                case "stall" -> life.onDistrusted(QuarantineReason.STALLED);
                case "leaveBehind" -> life.onDistrusted(QuarantineReason.LEFT_BEHIND);
                case "disagree" -> life.onDistrusted(QuarantineReason.DISAGREED);
                case "skip" -> life.onDistrusted(QuarantineReason.SKIPPED);
                case "finish" -> life.onLagEnded(true);
                case "finishTruncated" -> life.onLagEnded(false);
                case "throw" -> life.stop(FAULT_INDEX);
                case "lackVersion" -> life.stop(InstanceLife.WITHOUT_VERSION);
                case "dissent" -> life.stop(InstanceLife.DISSENTING);
                case "lose" -> life.onContradicted(FAULT_INDEX);
                case "void" -> life.onContradicted(InstanceLife.SOUND);
                case "fail" -> life.onFailed();
                case "releasedState" -> life.onReleasedState();
                case "rebuild" -> life.onRebuilding();
                case "offer" -> life.offer();
                case "readmit" -> life.readmit();
                case "rejectWrong" -> life.retry(false);
                case "rejectAhead" -> life.retry(true);
                case "reload" -> life.onReloading();
                case "restored" -> life.onRestored();
                case "unrestored" -> life.onUnrestored();
                default -> throw new IllegalArgumentException("unknown event: " + event);
            }
        }
    }
}
