package io.dsfm.ratis.core.base.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class DecisionsTest {

    private static final Skips.Skip CALL = new Skips.Skip(2, 3, 7, 5, SkipKind.FAIL);
    private static final Input.Decision HALT = new Input.Decision(DecisionKind.HALT, 5, 99);
    private static final Decisions CHOSEN = Decisions.NONE.with(10, new Input.Decision(DecisionKind.CHOOSE, 5, 55));

    private static InputBatch entry(long index, Input... inputs) {
        return InputBatch.of(1, index, 1, List.of(inputs), new byte[0]);
    }

    private static Input.Checkpoint applied(Decisions decisions, long index, long sequence) {
        return InputBatchCodec.checkpoint(decisions.apply(
                1, index, entry(index, new Input.Checkpoint(sequence, 99)).bytes()));
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"FAIL_CALL", "SKIP_CALL", "LIFT_OUTPUT_LIMIT", "VOID"})
    void aDecisionAboutADisputeIsReadAsWrittenAndOnlyAHaltHalts(DecisionKind kind) {
        Input.Decision decision = new Input.Decision(kind, 5, -7);
        byte[] bytes = entry(9, decision).bytes();

        assertThat(InputBatchCodec.decision(bytes)).isEqualTo(decision);
        assertThat(InputBatchCodec.checkpoint(bytes)).isNull();
        assertThat(Decisions.NONE.with(8, HALT).after(9, bytes).isHalted()).isEqualTo(kind.isHalt());
    }

    @Test
    void aChosenDigestStandsUntilAChoiceAtOrBeforeItsSequence() {
        assertThat(CHOSEN.chosenAt(6)).isNull();
        assertThat(CHOSEN.with(11, new Input.Decision(DecisionKind.CHOOSE, 6, 66))
                        .chosenAt(5))
                .isEqualTo(new Input.Checkpoint(5, 55));
        assertThat(CHOSEN.with(11, new Input.Decision(DecisionKind.CHOOSE, 5, 66))
                        .chosenAt(5))
                .isEqualTo(new Input.Checkpoint(5, 66));
        assertThat(CHOSEN.with(11, new Input.Decision(DecisionKind.CHOOSE, 4, 44))
                        .chosenAt(5))
                .isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"FAIL", "SKIP_WITH_KEY"})
    void aDecisionAboutACallIsReadAsWritten(SkipKind kind) {
        byte[] bytes = entry(9, Input.Decision.of(CALL.as(kind))).bytes();

        assertThat(InputBatchCodec.decision(bytes).skip()).isEqualTo(CALL.as(kind));
        assertThat(Decisions.NONE.after(9, bytes).lastIndex()).isEqualTo(9);
    }

    @ParameterizedTest
    @EnumSource(names = {"FAIL_CALL", "SKIP_CALL", "LIFT_OUTPUT_LIMIT", "VOID"})
    void noOtherDecisionEndsAHalt(DecisionKind kind) {
        assertThat(Decisions.NONE
                        .with(8, HALT)
                        .with(9, new Input.Decision(kind, 6, 0))
                        .isHalted())
                .isTrue();
    }

    @Test
    void onlyACallAfterTheLastCheckpointAndChoiceIsAdmitted() {
        assertThat(Decisions.NONE.admits(CALL, new Input.Checkpoint(4, 99))).isTrue();
        assertThat(Decisions.NONE.admits(CALL, new Input.Checkpoint(5, 99))).isFalse();
        assertThat(CHOSEN.admits(CALL, Input.Checkpoint.NONE)).isFalse();
    }

    @Test
    void aHaltedGroupAdmitsNoCall() {
        assertThat(Decisions.NONE.with(8, HALT).admits(CALL, Input.Checkpoint.NONE))
                .isFalse();
    }

    @Test
    void anUnknownKindIsRefused() {
        byte[] bytes = entry(9, HALT).bytes();
        bytes[InputBatchCodec.HEADER_BYTES + 1] = 100;

        assertThatThrownBy(() -> InputBatchCodec.decode(1, 9, bytes)).hasMessageContaining("index=9");
    }

    @Test
    void aReplayedHaltChangesNothing() {
        assertThat(CHOSEN.with(9, HALT)).isEqualTo(CHOSEN);
    }

    @Test
    void aChoiceRevokesOnlyEarlierCheckpointsFromItsSequenceOn() {
        assertThat(applied(CHOSEN, 9, 4)).isEqualTo(new Input.Checkpoint(4, 99));
        assertThat(applied(CHOSEN, 9, 5)).isEqualTo(new Input.Checkpoint(5, 55));
        assertThat(applied(CHOSEN, 9, 7)).isEqualTo(new Input.Checkpoint(5, 55));
        assertThat(applied(CHOSEN, 11, 7)).isEqualTo(new Input.Checkpoint(7, 99));
    }

    @Test
    void aLaterChoiceCanRevokeAnEarlierOne() {
        Decisions lower = CHOSEN.with(20, new Input.Decision(DecisionKind.CHOOSE, 3, 33));
        Decisions higher = CHOSEN.with(20, new Input.Decision(DecisionKind.CHOOSE, 6, 66));

        assertThat(applied(lower, 9, 7)).isEqualTo(new Input.Checkpoint(3, 33));
        assertThat(applied(higher, 9, 7)).isEqualTo(new Input.Checkpoint(5, 55));
    }

    @Test
    void aChoiceRevokesStateDigestsInACopyOfTheEntry() {
        Input state = new Input.StateCheckpoint(6, 1);
        InputBatch written = entry(9, new Input.Checkpoint(7, 99), state);

        assertThat(CHOSEN.apply(written).inputs()).doesNotContain(state);
        assertThat(written.inputs()).containsExactly(new Input.Checkpoint(7, 99), state);
    }
}
