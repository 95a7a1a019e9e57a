package io.dsfm.ratis.core.fault.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SkipTrackerTest {

    private static final Input CHECKPOINT = new Input.Checkpoint(2, 99);
    private static final Skip CALL = new Skip(1, 2, 2, 2, SkipKind.FAIL);

    private final List<InputBatch> log = new ArrayList<>();
    private final List<Skip> committed = new ArrayList<>();
    private final SkipTracker tracker = new SkipTracker(index -> log.get((int) index), () -> 0, committed::add);

    @Test
    void aCheckpointProvesTheCommitButAnEmptyOneOrAVoidDecisionDoesNot() throws IOException {
        append(1, Input.Decision.of(CALL));
        append(1, Input.Checkpoint.NONE);
        append(2, new Input.Decision(DecisionKind.VOID, 0, 0));
        assertThat(committed).isEmpty();

        append(3, CHECKPOINT);
        assertThat(committed).containsExactly(CALL);
    }

    @Test
    void theNextDecisionProvesTheCommit() throws IOException {
        append(1, Input.Decision.of(CALL));
        append(1, Input.Decision.of(new Skip(1, 2, 3, 3, SkipKind.FAIL)));

        assertThat(committed).containsExactly(CALL);
    }

    @Test
    void aTruncatedDecisionHasNoEffect() throws IOException {
        append(1, Input.Decision.of(CALL));
        log.clear();
        append(2, CHECKPOINT);

        assertThat(committed).isEmpty();
    }

    private void append(long term, Input input) throws IOException {
        InputBatch batch = InputBatch.of(term, log.size(), 1, List.of(input), new byte[0]);
        tracker.onAppended(term, batch.index(), batch.bytes());
        log.add(batch);
    }
}
