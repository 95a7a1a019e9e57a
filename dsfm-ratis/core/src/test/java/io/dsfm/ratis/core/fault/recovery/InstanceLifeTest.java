package io.dsfm.ratis.core.fault.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.race.QuarantineReason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InstanceLifeTest {

    private static final long FAULT_INDEX = 7;

    private final InstanceLife life = new InstanceLife();

    @ParameterizedTest
    @CsvSource({
        "pause, TRUSTED, , true",
        "stall pause, LAGGING, , true",
        "stall finish, REBUILDING, , true",
        "stall finishTruncated, STOPPED, ANY, true",
        "stall releasedState finish, QUARANTINED, , true",
        "stall releasedState pause, STOPPED, ANY, true",
        "leaveBehind finish, REBUILDING, , true",
        "disagree, QUARANTINED, , false",
        "disagree pause, STOPPED, AFTER_FAULT, false",
        "skip pause, STOPPED, ANY, true",
        "throw stall, STOPPED, AFTER_FAULT, false",
        "throw releasedState, STOPPED, ANY, true",
        "releasedState, TRUSTED, , true",
        "lackVersion releasedState, STOPPED, OTHER_VERSION, false",
        "dissent releasedState, STOPPED, UNDECIDED, false",
        "dissent lose, STOPPED, AFTER_FAULT, false",
        "dissent void, STOPPED, ANY, true",
        "throw rebuild offer, OFFERED, , true",
        "throw rebuild offer readmit, TRUSTED, , true",
        "throw rebuild offer disagree readmit, QUARANTINED, , false",
        "throw rebuild offer rejectWrong pause, STOPPED, AFTER_FAULT, false",
        "throw rebuild offer rejectAhead pause, STOPPED, ANY, true",
        "throw rebuild offer throw rejectAhead, STOPPED, AFTER_FAULT, false",
        "throw reload rebuild, RESTORING, , true",
        "throw rebuild reload offer readmit, RESTORING, , true",
        "throw rebuild unrestored offer, STOPPED, ANY, true",
        "throw reload disagree, RESTORING, , true",
        "throw reload read restored, TRUSTED, , true",
        "throw reload unrestored, STOPPED, ANY, true",
        "reload fail unrestored, STOPPED, ANY, false",
        "reload fail unrestored rebuild offer skip pause, STOPPED, ANY, true"
    })
    void eventsLeadToAStateAndARequirement(
            String events, State state, RequiredState.Kind required, boolean mayBeRight) {
        after(events);

        assertThat(life.state()).isEqualTo(state);
        assertThat(state == State.STOPPED ? life.status().required().kind() : null)
                .isEqualTo(required);
        assertThat(life.mayBeRight()).isEqualTo(mayBeRight);
    }

    @Test
    void aSnapshotOfTheFaultyEntryAllowsOneAttempt() {
        after("throw");

        life.allowRebuild(RequiredState.including(FAULT_INDEX - 1));
        assertThat(life.canRebuild()).isFalse();
        life.allowRebuild(RequiredState.including(FAULT_INDEX));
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
        assertThat(life.stop(RequiredState.including(FAULT_INDEX))).isFalse();

        after("rebuild offer");
        assertThat(life.stop(RequiredState.including(FAULT_INDEX))).isTrue();
    }

    @Test
    void anInstanceThatHasNotReadTheNodesStateCannotBeTrustedWithIt() {
        after("throw reload");

        assertThatThrownBy(life::onRestored).hasMessageContaining("without the node's state");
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
                case "throw" -> life.stop(RequiredState.including(FAULT_INDEX));
                case "lackVersion" -> life.stop(RequiredState.OTHER_VERSION);
                case "dissent" -> life.stop(RequiredState.UNDECIDED);
                case "lose" -> life.onContradicted(RequiredState.including(FAULT_INDEX));
                case "void" -> life.onContradicted(RequiredState.ANY);
                case "fail" -> life.onFailed();
                case "releasedState" -> life.onReleasedState();
                case "rebuild" -> life.onRebuilding();
                case "offer" -> life.tryOffer();
                case "readmit" -> life.readmit();
                case "rejectWrong" -> life.retry(false);
                case "rejectAhead" -> life.retry(true);
                case "reload" -> life.onReloading();
                case "read" -> life.onStateRead();
                case "restored" -> life.onRestored();
                case "unrestored" -> life.onUnrestored();
                default -> throw new IllegalArgumentException("unknown event: " + event);
            }
        }
    }
}
