package io.dsfm.ratis.core.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.Outcomes;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.ArbiterEffects;
import io.dsfm.ratis.core.race.DisputePolicy;
import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.core.race.ReleasePolicy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SkipFilterTest implements ArbiterEffects {

    private static final Skips FAILED = Skips.NONE.with(new Skip(1, 1, 1, 1, SkipKind.FAIL));
    private static final Outcome FINISHED = Outcomes.inTerm(1, 1, "ok", false);
    private static final Outcome FALLBACK = Outcomes.inTerm(1, 1, "failed", true);

    private final List<Outcome> released = new ArrayList<>();
    private final ReleaseGate gate = new ReleaseGate(new Effects() {
        @Override
        public void release(Outcome outcome, boolean isProvisional) {
            released.add(outcome);
        }
    });
    private final Arbiter arbiter = new Arbiter(2, 16, ReleasePolicy.EARLIEST, DisputePolicy.HALT, this);
    private final SkipFilter filter = new SkipFilter(2, arbiter, gate);

    @Test
    void aDecidedOutcomeIsNotReleasedEvenIfTheNextCheckpointMatches() {
        arbiter.offer(0, FINISHED, 0);

        assertThat(filter.onSkips(FAILED, index -> 1)).isTrue();
        gate.onCheckpointCommitted(Outcomes.checkpoint(3, 1, FINISHED.chainDigest()));
        gate.onCommitted(3);

        assertThat(gate.check().isOverruled()).isTrue();
        assertThat(released).isEmpty();
    }

    @Test
    void anUndecidedOutcomeCostsOnlyItsInstance() {
        arbiter.onChoosing(false);
        arbiter.offer(1, FINISHED, 0);

        filter.onSkips(FAILED, index -> 1);

        assertThat(arbiter.isCounted(0)).isTrue();
        assertThat(arbiter.isCounted(1)).isFalse();
        assertThat(gate.check().isOverruled()).isFalse();
    }

    @Test
    void onlyTheGroupsFailurePassesAfterTheDecision() {
        filter.onSkips(FAILED, index -> 1);
        filter.onFailedByGroup(0, 1);

        assertThat(filter.firstForbidden(0, FALLBACK)).isZero();
        assertThat(filter.firstForbidden(1, FALLBACK)).isOne();
        assertThat(filter.firstForbidden(1, FINISHED)).isOne();
    }

    @Test
    void aSkipWhosePositionHasNoCallAnyMoreForbidsNothing() {
        filter.onSkips(FAILED, index -> 1);

        assertThat(filter.firstForbidden(0, Outcomes.refused(1, 1))).isZero();
        assertThat(filter.firstForbidden(0, Outcomes.executed(1, 2, 1))).isZero();
    }

    @Test
    void aSkipAffectsNoCallOfAnotherTerm() {
        Outcome other = Outcomes.inTerm(2, 1, "ok", false);
        arbiter.offer(0, other, 0);

        assertThat(filter.onSkips(FAILED, index -> 2)).isFalse();
        assertThat(filter.firstForbidden(1, other)).isZero();
        assertThat(gate.check().isOverruled()).isFalse();
    }

    @Test
    void aSkipThatTheRestoredStateReflectsNeedsNoReplay() {
        filter.restart(1, Skips.NONE);
        assertThat(filter.onSkips(FAILED, index -> 1)).isFalse();

        filter.restart(0, FAILED);
        assertThat(filter.onSkips(new Skips(FAILED.all()), index -> 1)).isFalse();
    }

    @Override
    public void first(OutcomeRun results) {
        gate.offer(results, ReleaseLevel.COMMITTED);
    }

    @Override
    public void divergence(Divergence divergence) {
        throw new AssertionError(divergence);
    }

    @Override
    public void quarantine(int instance, QuarantineReason reason) {
        assertThat(reason).isEqualTo(QuarantineReason.SKIPPED);
    }

    @Override
    public void halted(long position) {
        throw new AssertionError("halted");
    }
}
