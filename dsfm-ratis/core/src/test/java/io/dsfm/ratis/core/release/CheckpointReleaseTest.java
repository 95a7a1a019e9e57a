package io.dsfm.ratis.core.release;

import static io.dsfm.ratis.core.base.log.ReleaseLevel.COMMITTED;
import static io.dsfm.ratis.core.base.log.ReleaseLevel.COVERED;
import static io.dsfm.ratis.core.base.log.ReleaseLevel.LOCAL;
import static io.dsfm.ratis.core.base.outcome.Outcomes.chained;
import static io.dsfm.ratis.core.base.outcome.Outcomes.checkpoint;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.Outcomes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the {@link ReleaseGate} and its {@link ResultCheck} hold a result until its checkpoint is safe. */
final class CheckpointReleaseTest extends Effects {

    private final List<Long> released = new ArrayList<>();
    private final List<Long> confirmed = new ArrayList<>();
    private final ReleaseGate gate = new ReleaseGate(this);
    private final ResultCheck check = gate.check();

    @Override
    public void release(Outcome outcome, boolean isProvisional) {
        released.add(outcome.position());
    }

    @Override
    public void confirm(Outcome outcome) {
        confirmed.add(outcome.position());
    }

    @Test
    void resultsRetriesAndQueriesWaitForTheCheckpoint() {
        gate.offer(chained(1, 11), COMMITTED);
        gate.offer(Outcomes.repeated(2, 1, new byte[0]), COMMITTED);
        gate.onCommitted(2);
        assertThat(released).isEmpty();
        assertThat(gate.sequenceFor(COMMITTED)).isZero();

        gate.onCheckpointCommitted(checkpoint(3, 1, 11));

        assertThat(released).containsExactly(1L, 2L);
        assertThat(gate.sequenceFor(COMMITTED)).isEqualTo(1);
    }

    @Test
    void aResultBelowACheckpointWaitsUntilTheNodeHasReachedThatCheckpoint() {
        gate.onCheckpointCommitted(checkpoint(3, 2, 22));
        gate.onCommitted(3);
        gate.offer(chained(1, 11), COMMITTED);
        assertThat(released).isEmpty();
        assertThat(check.hasComputedAll()).isFalse();

        gate.offer(chained(2, 22), COMMITTED);

        assertThat(released).containsExactly(1L, 2L);
        assertThat(check.hasComputedAll()).isTrue();
    }

    @Test
    void aContradictionHoldsAllResultsUntilAReplayMatches() {
        gate.onCommitted(3);
        gate.offer(chained(1, 99), COMMITTED);
        gate.onCheckpointCommitted(checkpoint(3, 1, 11));
        gate.waiveCheckpoints(1);
        assertThat(released).isEmpty();
        assertThat(check.contradicted()).isEqualTo(checkpoint(3, 1, 11));
        gate.waiveCheckpoints(0);

        gate.restart(EntryId.NONE, 0, 0, 0);
        assertThat(check.hasComputedAll()).isFalse();
        gate.offer(chained(1, 11), COMMITTED);

        assertThat(released).containsExactly(1L);
    }

    @Test
    void aCoveredResultWaitsUntilItsCheckpointIsCovered() {
        gate.onLeader(1, true);
        gate.offer(chained(1, 11), COVERED);
        gate.onCheckpointAppended(checkpoint(2, 1, 11));
        gate.onCommitted(1);
        assertThat(released).isEmpty();

        gate.onCovered(2);

        assertThat(released).containsExactly(1L);
        assertThat(gate.finalSequence(COMMITTED)).isZero();
    }

    @Test
    void aLocalResultNeedsItsCheckpointOnlyToBeConfirmed() {
        gate.onLeader(1, true);
        gate.onLease(true);
        gate.offer(chained(1, 11), LOCAL);
        gate.onCheckpointAppended(checkpoint(2, 1, 11));
        gate.onCommitted(1);
        assertThat(released).containsExactly(1L);
        assertThat(confirmed).isEmpty();

        gate.onCommitted(2);

        assertThat(confirmed).containsExactly(1L);
    }

    @Test
    void aDeposedLeadersCheckpointIsNotCommittedByItsIndex() {
        gate.onLeader(1, true);
        gate.offer(chained(1, 11), COMMITTED);
        gate.onCheckpointAppended(checkpoint(2, 1, 11));
        gate.onLeader(2, false);

        gate.onCommitted(2);

        assertThat(released).isEmpty();
    }

    @Test
    void aChoiceReplacesTheCheckpointsBeforeIt() {
        gate.onCheckpointCommitted(checkpoint(2, 2, 99));
        gate.onChosen(checkpoint(3, 1, 11));
        gate.restart(EntryId.NONE, 0, 0, 0);
        gate.onCommitted(3);

        gate.offer(chained(1, 11), COMMITTED);
        gate.offer(chained(2, 22), COMMITTED);

        assertThat(released).containsExactly(1L);
        assertThat(check.hasComputedAll()).isTrue();
    }

    @Test
    void aWaiverEndsWithTheTermOfTheEarlierVersion() {
        gate.waiveCheckpoints(1);
        gate.onCommitted(2);

        gate.offer(Outcomes.inTerm(1, 1, "a", false), COMMITTED);
        gate.offer(Outcomes.inTerm(2, 2, "b", false), COMMITTED);

        assertThat(released).containsExactly(1L);
    }
}
