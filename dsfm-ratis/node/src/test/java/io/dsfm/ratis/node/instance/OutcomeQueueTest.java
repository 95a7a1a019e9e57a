package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeListener;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.StatelessMachine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A run that grows while the release thread takes from it. */
final class OutcomeQueueTest implements OutcomeListener {
    private final OutcomeQueue queue = new OutcomeQueue(4);
    /** The first of the results at positions 2 to 9. */
    private ResultRun run;

    OutcomeQueueTest() {
        byte[] payload = new byte[8];
        List<Input> inputs = new ArrayList<>(List.of(new Input.OpenSession(1, 1)));
        for (long number = 1; number <= 8; number++) {
            inputs.add(new Input.Submit(
                    1, 1, number, 0, false, 0, payload.length, ReleaseLevel.LOCAL, Owner.NONE, null, ""));
        }
        new Replica(new StatelessMachine(), 1_024).executePacked(InputBatch.of(1, 1, 1, inputs, payload), this);
    }

    @Override
    public void onResult(ResultRun start, long position) {
        run = start;
    }

    @Override
    public void onOutcome(Outcome outcome) {}

    @Test
    void resultsCanBeTakenBeforeTheirRunEnds() {
        offer(2, 3);
        assertThat(poll()).containsExactly(2L, 3L);
        assertThat(queue.poll()).isNull();

        offer(4, 6);
        assertThat(poll()).containsExactly(4L, 6L);
        assertThat(queue.size()).isZero();
    }

    @Test
    void aMarkerDoesNotOvertakeTheRestOfARun() {
        OutcomeQueue.Rebuilt marker = new OutcomeQueue.Rebuilt(1, 2, 3);
        offer(2, 2);
        poll();

        offer(3, 4);
        queue.offer(marker);

        assertThat(queue.peekRebuilt()).isNull();
        assertThat(poll()).containsExactly(3L, 4L);
        assertThat(queue.peekRebuilt()).isSameAs(marker);
        assertThat(queue.poll()).isSameAs(marker);
    }

    @Test
    void theCapacityCountsResults() {
        offer(2, 5);

        assertThat(queue.offer(run, 6)).isFalse();
        assertThat(poll()).containsExactly(2L, 5L);
        offer(6, 9);
        queue.clear();
        assertThat(queue.poll()).isNull();
        assertThat(queue.size()).isZero();
    }

    private void offer(long from, long through) {
        for (long position = from; position <= through; position++) {
            assertThat(queue.offer(run, position)).isTrue();
        }
    }

    /** Returns the first and last position of the next run. */
    private List<Long> poll() {
        OutcomeRun taken = (OutcomeRun) queue.poll();
        return List.of(taken.firstPosition(), taken.lastPosition());
    }
}
