package io.dsfm.ratis.core.race;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.Outcomes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fallback is the result only if no instance does better. */
final class ArbiterFallbackTest implements EachResult {

    private final List<String> effects = new ArrayList<>();
    private FallbackRuling ruling = FallbackRuling.ACCEPT;

    private Arbiter arbiter(int instances, String policy) {
        return new Arbiter(instances, 16, ReleasePolicy.parse(policy), DisputePolicy.HALT, this);
    }

    private static Outcome ordinary(long position) {
        return Outcomes.inTerm(1, position, "done", false);
    }

    private static Outcome fallback(long position) {
        return Outcomes.inTerm(1, position, "error", true);
    }

    @Override
    public void first(Outcome outcome) {
        effects.add((outcome.isFallback() ? "fallback " : "result ") + outcome.position());
    }

    @Override
    public void divergence(Divergence divergence) {
        effects.add("divergence");
    }

    @Override
    public void quarantine(int instance, QuarantineReason reason) {
        effects.add(instance + " " + reason);
    }

    @Override
    public void halted(long position) {
        effects.add("halted");
    }

    @Override
    public FallbackRuling rule(Outcome fallback, boolean isUnanimous) {
        return ruling;
    }

    @ParameterizedTest
    @ValueSource(strings = {"earliest", "sticky:4", "agree:2"})
    void aFallbackWaitsForEveryInstance(String policy) {
        Arbiter arbiter = arbiter(3, policy);
        for (int instance = 0; instance < 2; instance++) {
            arbiter.offer(instance, fallback(1), 0);
            arbiter.offer(instance, ordinary(2), 0);
        }
        assertThat(effects).isEmpty();
        assertThat(arbiter.verdict(1, 1)).isEqualTo(FallbackVerdict.NOT_YET);

        arbiter.offer(2, fallback(1), 0);

        assertThat(effects).containsExactly("fallback 1", "result 2");
        assertThat(arbiter.verdict(1, 1)).isEqualTo(FallbackVerdict.ACCEPTED);
        assertThat(arbiter.verdict(1, 2)).isEqualTo(FallbackVerdict.SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"earliest", "sticky:4"})
    void oneOrdinaryOutcomeBeatsAMajorityOfFallbacks(String policy) {
        Arbiter arbiter = arbiter(3, policy);
        for (int instance = 0; instance < 2; instance++) {
            arbiter.offer(instance, fallback(1), 0);
            arbiter.offer(instance, Outcomes.inTerm(1, 2, "from the wrong state", false), 0);
        }

        arbiter.offer(2, ordinary(1), 0);
        arbiter.offer(2, ordinary(2), 0);

        assertThat(effects).containsExactly("0 FAILED", "1 FAILED", "result 1", "result 2");
    }

    @Test
    void aMatchingCheckpointDecidesAFallbackWithoutARuling() {
        ruling = FallbackRuling.WAIT;
        Arbiter arbiter = arbiter(1, "earliest");
        arbiter.offer(0, fallback(1), 0);

        assertThat(arbiter.tryFollow(Outcomes.checkpoint(2, 1, 7), 1)).isFalse();
        assertThat(arbiter.tryFollow(Outcomes.checkpoint(2, 1, 0), 1)).isTrue();

        assertThat(effects).containsExactly("fallback 1");
    }

    /** A timer's output may be empty whether or not it failed. */
    @Test
    void aLateFallbackLosesEvenWithEqualBytes() {
        Arbiter arbiter = arbiter(2, "earliest");
        arbiter.offer(0, Outcomes.inTerm(1, 1, "", false), 0);
        arbiter.offer(1, Outcomes.inTerm(1, 1, "", true), 0);

        assertThat(effects).containsExactly("result 1", "1 FAILED");
    }

    @Test
    void aFallbackLosesToAnOutcomeThatAwaitsAgreement() {
        Arbiter arbiter = arbiter(3, "agree:2");
        arbiter.offer(0, ordinary(1), 0);
        arbiter.offer(1, fallback(1), 0);
        arbiter.offer(2, ordinary(1), 0);

        assertThat(effects).containsExactly("1 FAILED", "result 1");
    }

    /** Rebuilt instances wait while a fallback is the obstacle, and this one needs them. */
    @Test
    void aFallbackThatLacksAgreeingInstancesIsNotTheObstacle() {
        ruling = FallbackRuling.WAIT;
        Arbiter arbiter = arbiter(2, "agree:2");
        arbiter.offer(0, fallback(1), 0);
        arbiter.offer(1, fallback(1), 0);
        assertThat(arbiter.isAtFallback()).isTrue();

        arbiter.onUntrusted(1, QuarantineReason.LOST);

        assertThat(arbiter.isAtFallback()).isFalse();
    }

    @Test
    void aStalledInstanceIsNotAwaitedForEver() {
        Arbiter arbiter = arbiter(2, "earliest");
        arbiter.offer(0, fallback(1), 0);

        arbiter.tick(11, 10);

        assertThat(effects).containsExactly("1 STALLED", "fallback 1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyALeaderWaitsForAStalledInstanceThatAFallbackNeeds(boolean leads) {
        Arbiter arbiter = arbiter(2, "agree:2");
        arbiter.onChoosing(leads);
        arbiter.offer(0, fallback(1), 0);

        arbiter.tick(11, 10);

        assertThat(arbiter.isCounted(1)).isEqualTo(leads);
    }

    @Test
    void aRebuiltInstanceIsAwaitedWhileItReplaysUnlessItStalls() {
        Arbiter arbiter = arbiter(2, "earliest");
        arbiter.onUntrusted(1, QuarantineReason.LOST);
        ruling = FallbackRuling.WAIT;
        arbiter.offer(0, ordinary(1), 0);
        arbiter.offer(0, fallback(2), 0);
        assertThat(arbiter.tryReadmit(1, 0, 0)).isTrue();
        ruling = FallbackRuling.ACCEPT;

        arbiter.tick(5, 10);
        assertThat(effects).containsExactly("1 LOST", "result 1");

        arbiter.tick(11, 10);
        assertThat(effects).endsWith("1 STALLED", "fallback 2");
    }

    @Test
    void aRebuiltInstanceCannotOverturnAFallbackThatIsTheResult() {
        Arbiter arbiter = arbiter(2, "earliest");
        arbiter.onUntrusted(1, QuarantineReason.LOST);
        arbiter.offer(0, fallback(1), 0);
        assertThat(arbiter.tryReadmit(1, 0, 0)).isTrue();

        arbiter.offer(1, ordinary(1), 0);

        assertThat(effects).containsExactly("1 LOST", "fallback 1", "divergence", "1 DISAGREED");
    }

    @Test
    void aRebuiltInstanceLosesToAResultWhoseOutcomeIsDiscarded() {
        Arbiter arbiter = arbiter(1, "earliest");
        arbiter.offer(0, ordinary(1), 0);
        arbiter.onUntrusted(0, QuarantineReason.LOST);
        assertThat(arbiter.tryReadmit(0, 0, 0)).isTrue();

        arbiter.offer(0, fallback(1), 0);

        assertThat(effects).containsExactly("result 1", "0 LOST", "0 FAILED");
    }

    @Test
    void anotherNodesSuccessQuarantinesEvenInstancesThatAreInDispute() {
        Arbiter arbiter = arbiter(2, "earliest");
        ruling = FallbackRuling.WAIT;
        arbiter.offer(0, fallback(1), 0);
        arbiter.offer(1, Outcomes.inTerm(1, 1, "another error", true), 0);
        assertThat(arbiter.verdict(1, 1)).isEqualTo(FallbackVerdict.FAILED);

        ruling = FallbackRuling.REJECT;
        arbiter.tick(0, 10);

        assertThat(effects).endsWith("0 FAILED", "1 FAILED");
        assertThat(arbiter.isDisputed()).isFalse();
        assertThat(arbiter.verdict(1, 1)).isEqualTo(FallbackVerdict.SUCCEEDED);
        assertThat(arbiter.verdict(1, 2)).isEqualTo(FallbackVerdict.UNKNOWN);
    }

    @Test
    void aSuccessAfterAnUndecidedFallbackIsNotReported() {
        Arbiter arbiter = arbiter(1, "earliest");
        ruling = FallbackRuling.WAIT;
        arbiter.offer(0, fallback(1), 0);
        arbiter.offer(0, ordinary(2), 0);

        assertThat(arbiter.verdict(1, 2)).isEqualTo(FallbackVerdict.NOT_YET);
    }

    @Test
    void verdictsFollowTruncationsAndRestarts() {
        Arbiter arbiter = arbiter(1, "earliest");
        arbiter.offer(0, ordinary(1), 0);
        arbiter.offer(0, fallback(2), 0);

        arbiter.truncate(1, 1, 1);
        arbiter.onReverted(0, 1);
        arbiter.offer(0, Outcomes.inTerm(2, 2, "done", false), 0);

        assertThat(effects).containsExactly("result 1", "fallback 2", "result 2");
        assertThat(arbiter.verdict(1, 2)).isEqualTo(FallbackVerdict.NOT_YET);
        assertThat(arbiter.verdict(2, 2)).isEqualTo(FallbackVerdict.SUCCEEDED);
        arbiter.restart(5, 1);
        assertThat(arbiter.verdict(2, 2)).isEqualTo(FallbackVerdict.UNKNOWN);
    }

    @Test
    void aForgottenFallbackIsNeverReportedAsASuccess() {
        ResultHistory history = new ResultHistory();
        for (long position = 1; position <= ResultHistory.KEPT_MAX + 1; position++) {
            history.add(fallback(position));
        }

        assertThat(history.verdict(1, 1)).isEqualTo(FallbackVerdict.UNKNOWN);
        assertThat(history.verdict(1, 2)).isEqualTo(FallbackVerdict.ACCEPTED);
    }
}
