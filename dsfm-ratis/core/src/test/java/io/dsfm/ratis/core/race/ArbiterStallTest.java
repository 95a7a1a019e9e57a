package io.dsfm.ratis.core.race;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.Outcomes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a slow instance is quarantined, and when the arbiter waits for it. */
final class ArbiterStallTest implements EachResult {

    private static final int LEAD_MAX = 8;

    private final List<String> effects = new ArrayList<>();
    private final List<Outcome> results = new ArrayList<>();
    private final Arbiter arbiter = arbiter(3, ReleasePolicy.EARLIEST, DisputePolicy.HALT);

    private Arbiter arbiter(int instances, ReleasePolicy policy, DisputePolicy disputePolicy) {
        return new Arbiter(instances, LEAD_MAX, policy, disputePolicy, this);
    }

    @Override
    public void first(Outcome outcome) {
        results.add(outcome);
    }

    @Override
    public void divergence(Divergence divergence) {}

    @Override
    public void quarantine(int instance, QuarantineReason reason) {
        effects.add("quarantined " + instance + " " + reason);
    }

    @Override
    public void halted(long position) {
        effects.add("halted " + position);
    }

    private List<Long> positions() {
        return results.stream().map(Outcome::position).toList();
    }

    @Test
    void anInstanceThatIsTooLateIsQuarantinedUnlessItIsTheOnlyOne() {
        arbiter.offer(0, executed(1), 100);
        arbiter.offer(1, executed(1), 150);
        arbiter.tick(200, 100);
        assertThat(effects).isEmpty();

        arbiter.tick(201, 100);
        assertThat(effects).containsExactly("quarantined 2 STALLED");

        arbiter.onUntrusted(1, QuarantineReason.THREW);
        arbiter.tick(99_999, 100);
        assertThat(effects).containsExactly("quarantined 2 STALLED", "quarantined 1 THREW");
        arbiter.onUntrusted(1, QuarantineReason.THREW);
        assertThat(effects).hasSize(2);
    }

    @Test
    void oneThatIsAskedForSomethingElseIsNotLateForThatButTheOthersAre() {
        arbiter.offer(0, executed(1), 100);
        arbiter.excuse(2, 190);
        arbiter.tick(201, 100);
        assertThat(effects).containsExactly("quarantined 1 STALLED");

        arbiter.tick(290, 100);
        assertThat(effects).hasSize(1);
        arbiter.tick(291, 100);
        assertThat(effects).containsExactly("quarantined 1 STALLED", "quarantined 2 STALLED");
    }

    @Test
    void oneThatCatchesUpIsLateOnlyIfItStops() {
        arbiter.onUntrusted(1, QuarantineReason.LOST);
        arbiter.onUntrusted(2, QuarantineReason.LOST);
        arbiter.offer(0, executed(1), 0);
        assertThat(arbiter.tryReadmit(1, 0, 0)).isTrue();
        for (int position = 2; position <= 4; position++) {
            arbiter.offer(0, executed(position), 10);
        }
        arbiter.offer(1, executed(1), 200);
        arbiter.tick(300, 100);
        arbiter.offer(1, executed(2), 300);
        arbiter.tick(400, 100);
        assertThat(effects).hasSize(2);

        arbiter.tick(401, 100);
        assertThat(effects).last().isEqualTo("quarantined 1 STALLED");
    }

    @Test
    void aStalledInstanceStaysTrustedWhileTheNextResultNeedsIt() {
        Arbiter agreeing = arbiter(3, new ReleasePolicy.Agree(2), DisputePolicy.HALT);
        agreeing.offer(0, executed(1), 0);
        agreeing.tick(101, 100);
        assertThat(agreeing.lacksInstances()).isTrue();
        assertThat(effects).isEmpty();

        agreeing.offer(1, executed(1), 102);
        agreeing.tick(103, 100);

        assertThat(positions()).containsExactly(1L);
        assertThat(agreeing.lacksInstances()).isFalse();
        assertThat(effects).containsExactly("quarantined 2 STALLED");
    }

    @Test
    void aSparedInstanceGetsTimeToCatchUpButIsNotNeededForARefusal() {
        Arbiter agreeing = arbiter(2, new ReleasePolicy.Agree(2), DisputePolicy.HALT);
        agreeing.offer(0, executed(1), 0);
        agreeing.offer(0, Outcomes.refused(2, 2), 0);
        agreeing.tick(101, 100);
        agreeing.offer(1, executed(1), 150);
        agreeing.tick(151, 100);
        assertThat(effects).isEmpty();

        agreeing.tick(251, 100);

        assertThat(effects).containsExactly("quarantined 1 STALLED");
        assertThat(positions()).containsExactly(1L, 2L);
    }

    @Test
    void onlyALeaderWaitsForALaggingInstanceThatBecomesNeeded() {
        Arbiter agreeing = arbiter(3, new ReleasePolicy.Agree(2), DisputePolicy.HALT);
        agreeing.offer(0, executed(1), 0);
        agreeing.offer(1, executed(1), 0);
        agreeing.offer(0, executed(2), 0);
        agreeing.onUntrusted(1, QuarantineReason.THREW);
        agreeing.tick(101, 100);
        assertThat(agreeing.isCounted(2)).isTrue();

        agreeing.onChoosing(false);
        agreeing.tick(102, 100);

        assertThat(agreeing.isCounted(2)).isFalse();
    }

    @Test
    void aStalledInstanceMayStillBreakATie() {
        Arbiter agreeing = arbiter(3, new ReleasePolicy.Agree(2), DisputePolicy.HALT);
        agreeing.offer(0, outcome(OutcomeKind.EXECUTED, 1, 7, 0), 0);
        agreeing.offer(1, outcome(OutcomeKind.EXECUTED, 1, 8, 0), 0);
        agreeing.tick(101, 100);

        assertThat(effects).isEmpty();
        assertThat(agreeing.lacksInstances())
                .as("so that an operator can choose")
                .isTrue();

        agreeing.offer(2, outcome(OutcomeKind.EXECUTED, 1, 8, 0), 200);

        assertThat(effects).containsExactly("quarantined 0 DISAGREED");
        assertThat(positions()).containsExactly(1L);
    }

    private static Outcome executed(long position) {
        return outcome(OutcomeKind.EXECUTED, position, 7, 0);
    }

    private static Outcome outcome(OutcomeKind kind, long position, int output, long stateDigest) {
        return Outcomes.of(kind, position, new byte[] {(byte) output}, stateDigest);
    }
}
