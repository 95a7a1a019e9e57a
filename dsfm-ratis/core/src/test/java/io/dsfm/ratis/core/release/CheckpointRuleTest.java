package io.dsfm.ratis.core.release;

import static io.dsfm.ratis.core.base.outcome.Outcomes.chained;
import static io.dsfm.ratis.core.base.outcome.Outcomes.checkpoint;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.ArbiterEffects;
import io.dsfm.ratis.core.race.DisputePolicy;
import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.core.race.ReleasePolicy;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which of its unreleased results a voter reports. */
final class CheckpointRuleTest extends Effects implements ArbiterEffects, CheckpointRule.Instances {

    private static final long LAST = 9;

    private final ReleaseGate gate = new ReleaseGate(this);

    @Test
    void reportsTheLastResultWhileResultsAreReleased() {
        CheckpointRule rule = withResults(new ReleasePolicy.Majority());

        for (int sequence = 1; sequence <= LAST; sequence++) {
            releaseThrough(sequence);
            assertThat(reported(rule, sequence * 400L)).isEqualTo(LAST);
        }
    }

    @Test
    void reportsOneResultAtATimeFromAStandstillUntilReleasesOvertakeIt() {
        CheckpointRule rule = withResults(new ReleasePolicy.Majority());
        assertThat(reported(rule, 0)).isEqualTo(LAST);
        assertThat(reported(rule, 500)).isEqualTo(LAST);
        assertThat(reported(rule, 501)).isEqualTo(1);

        releaseThrough(1);
        assertThat(reported(rule, 502)).isEqualTo(2);

        releaseThrough(3);
        assertThat(reported(rule, 503)).isEqualTo(LAST);
    }

    @Test
    void otherPoliciesAlwaysReportTheLastResult() {
        CheckpointRule rule = withResults(ReleasePolicy.EARLIEST);

        assertThat(reported(rule, 0)).isEqualTo(LAST);
        assertThat(reported(rule, 10_000)).isEqualTo(LAST);
    }

    private CheckpointRule withResults(ReleasePolicy policy) {
        Arbiter arbiter = new Arbiter(1, 16, policy, DisputePolicy.HALT, this);
        for (long sequence = 1; sequence <= LAST; sequence++) {
            arbiter.offer(0, chained(sequence, sequence), 0);
        }
        return new CheckpointRule(gate, arbiter, this, policy, false);
    }

    private void releaseThrough(long sequence) {
        gate.onCheckpointCommitted(checkpoint(LAST + sequence, sequence, sequence));
    }

    private static long reported(CheckpointRule rule, long nowMillis) {
        return rule.stance(List.of(), false, TimeUnit.MILLISECONDS.toNanos(nowMillis))
                .decided()
                .sequence();
    }

    @Override
    public void first(OutcomeRun results) {
        gate.offer(results, ReleaseLevel.COMMITTED);
    }

    @Override
    public void release(Outcome outcome, boolean isProvisional) {}

    @Override
    public void divergence(Divergence divergence) {}

    @Override
    public void quarantine(int instance, QuarantineReason reason) {}

    @Override
    public void halted(long position) {}

    @Override
    public boolean hasSeveralInstances() {
        return false;
    }

    @Override
    public long decidedIndex() {
        return 0;
    }

    @Override
    public OptionalLong firstDissent() {
        return OptionalLong.empty();
    }

    @Override
    public boolean hasDissentFromOwnResult() {
        return false;
    }

    @Override
    public void onResultsContradict(CheckpointAt checkpoint) {}
}
