package io.dsfm.ratis.core.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import org.junit.jupiter.api.Test;

final class ResultCheckTest {

    private static final int CHECKPOINTS = 1_000_000;

    /** A replay holds all outputs until the next checkpoint. */
    @Test
    void aNodeThatIsFarBehindKeepsCheckpointsThroughoutItsLog() {
        ResultCheck check = new ResultCheck();
        for (long index = 1; index <= CHECKPOINTS; index++) {
            check.onCommitted(at(index));
        }

        for (long index = 0; index < CHECKPOINTS; index += CHECKPOINTS / 10) {
            check.restart(at(index));
            assertThat(check.next().sequence()).isBetween(index + 1, index + 100);
        }
    }

    private static CheckpointAt at(long index) {
        return new CheckpointAt(new EntryId(1, index), index, 0);
    }
}
