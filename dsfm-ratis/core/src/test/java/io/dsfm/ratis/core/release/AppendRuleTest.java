package io.dsfm.ratis.core.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AppendRuleTest implements AppendRule.View {

    private static final Input.Decision FAIL = Input.Decision.of(new Skip(1, 2, 2, 2, SkipKind.FAIL));

    private final AppendRule rule = new AppendRule(this);
    private long committedIndex;
    private boolean isReleased;

    @Test
    void aDecisionMustBeBasedOnAllEarlierOnes() {
        rule.onDecisionLogged(5);
        assertThat(rule.admits(FAIL, 4)).isFalse();
        assertThat(rule.admits(FAIL, 5)).isTrue();

        rule.onTerm(2); // the entry may have been truncated
        assertThat(rule.admits(FAIL, 4)).isTrue();

        committedIndex = 5;
        assertThat(rule.admits(FAIL, 4)).isFalse();
    }

    @Test
    void aCheckpointStopsOnlyADecisionAboutACall() {
        isReleased = true;

        assertThat(rule.admits(FAIL, 0)).isFalse();
        assertThat(rule.admits(new Input.Decision(DecisionKind.HALT, 2, 0), 0)).isTrue();
    }

    @Test
    void aDecisionThatLandsInAnotherTermIsVoid() {
        byte[] entry = InputBatch.of(1, 3, 1, List.of(FAIL), new byte[0]).bytes();
        rule.onTerm(1);

        rule.requireTerm(1, entry);
        assertThat(InputBatchCodec.decision(entry)).isEqualTo(FAIL);

        rule.requireTerm(3, entry);
        assertThat(InputBatchCodec.decode(3, 3, entry).inputs())
                .containsExactly(new Input.Decision(DecisionKind.VOID, 0, 0));
    }

    @Override
    public Input.Checkpoint dueCheckpoint(long term, long decisionIndex) {
        return Input.Checkpoint.NONE;
    }

    @Override
    public void onCheckpointAppended(CheckpointAt checkpoint) {}

    @Override
    public long decisionIndex() {
        return committedIndex;
    }

    @Override
    public boolean admits(Skip skip) {
        return !isReleased;
    }
}
