package io.dsfm.ratis.core.race;

import static io.dsfm.ratis.core.base.outcome.Outcomes.chained;
import static io.dsfm.ratis.core.base.outcome.Outcomes.checkpoint;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How an {@link Arbiter} follows checkpoints, and treats instances that contradict a result. */
final class ArbiterDissentTest implements EachResult {

    private final List<Long> results = new ArrayList<>();
    private final List<Integer> dissenters = new ArrayList<>();
    private final Arbiter arbiter = new Arbiter(3, 8, ReleasePolicy.EARLIEST, DisputePolicy.HALT, this);

    @Override
    public void first(Outcome outcome) {
        results.add(outcome.chainDigest());
    }

    @Override
    public void dissent(int instance, Outcome own, CheckpointAt result, boolean isFirst) {
        dissenters.add(instance);
    }

    @Override
    public void divergence(Divergence divergence) {}

    @Override
    public void quarantine(int instance, QuarantineReason reason) {}

    @Override
    public void halted(long position) {
        throw new AssertionError("halted: position=" + position);
    }

    /** Offers the first outcome of each instance in turn. */
    private void offer(long... digests) {
        for (int i = 0; i < digests.length; i++) {
            arbiter.offer(i, chained(1, digests[i]), 0);
        }
    }

    @Test
    void aLocalMajorityCannotOverturnTheLeadersChoice() {
        offer(99, 11, 11);

        assertThat(results).containsExactly(99L);
        assertThat(dissenters).containsExactly(1, 2);
        assertThat(arbiter.countedInstances()).isEqualTo(1);
    }

    @Test
    void aFollowerTakesTheOutputThatMatchesEvenIfItIsLastAndOutvoted() {
        arbiter.onChoosing(false);
        offer(99, 99, 11);
        assertThat(results).isEmpty();

        assertThat(arbiter.tryFollow(checkpoint(2, 1, 11), 1)).isTrue();

        assertThat(results).containsExactly(11L);
        assertThat(dissenters).containsExactly(0, 1);
    }

    @Test
    void aFollowerWithACheckpointWaitsForNoSecondInstance() {
        arbiter.onChoosing(false);
        offer(11);
        assertThat(arbiter.tryFollow(checkpoint(2, 2, 22), 2)).isFalse();
        arbiter.offer(0, chained(2, 22), 0);

        assertThat(arbiter.tryFollow(checkpoint(2, 2, 22), 2)).isTrue();

        assertThat(results).containsExactly(11L, 22L);
    }

    @Test
    void aFollowerWithoutACheckpointWaitsForAllInstances() {
        arbiter.onChoosing(false);
        offer(11, 11);
        assertThat(results).isEmpty();

        arbiter.offer(2, chained(1, 11), 0);

        assertThat(results).containsExactly(11L);
    }

    @Test
    void aFollowerTakesNoOutputThatContradictsTheCheckpoint() {
        arbiter.onChoosing(false);
        offer(97, 98);

        assertThat(arbiter.tryFollow(checkpoint(2, 1, 11), 1)).isFalse();

        assertThat(results).isEmpty();
        assertThat(dissenters).startsWith(0);
    }
}
