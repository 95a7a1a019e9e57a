package io.dsfm.ratis.core.race;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.Outcomes;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** For how long an arbiter keeps what instances gave. */
final class KeptOutcomesTest implements EachResult {

    private final List<Divergence> divergences = new ArrayList<>();
    private final List<Long> halts = new ArrayList<>();

    @Override
    public void first(Outcome outcome) {
        // the arbiter tells how far it is
    }

    @Override
    public void divergence(Divergence divergence) {
        divergences.add(divergence);
    }

    @Override
    public void quarantine(int instance, QuarantineReason reason) {
        // the tests see to it themselves
    }

    @Override
    public void halted(long position) {
        halts.add(position);
    }

    @Test
    void oneThatIsRebuiltIsComparedWithWhatTheOthersGaveLately() {
        Arbiter large = new Arbiter(2, 100_000, ReleasePolicy.EARLIEST, DisputePolicy.HALT, this);
        int given = 20_000;
        for (int position = 1; position <= given; position++) {
            large.offer(0, executed(position), 0);
            large.offer(1, executed(position), 0);
        }
        large.onUntrusted(1, QuarantineReason.THREW);
        assertThat(large.tryReadmit(1, given - 2, 0)).isTrue();

        large.offer(1, executed(given - 1), 0);
        assertThat(divergences).isEmpty();
        large.offer(1, Outcomes.of(OutcomeKind.EXECUTED, given, new byte[] {9}, 0), 0);
        assertThat(divergences).hasSize(1);
    }

    /** All outcomes of a second or two, kept without any reader, were half of a node's heap. */
    @Test
    void whatAllHaveGivenIsNotKeptForLong() {
        Arbiter large = new Arbiter(2, 100_000, ReleasePolicy.EARLIEST, DisputePolicy.HALT, this);
        WeakReference<Outcome> oldest = new WeakReference<>(offerToBoth(large, 1));
        for (int position = 2; position <= 20_000; position++) {
            offerToBoth(large, position);
        }

        assertThat(isCollected(oldest)).isTrue();
    }

    /** A node with a small heap ran out of it within seconds. */
    @Test
    void ofLongOutputsFewerAreKept() {
        Arbiter large = new Arbiter(1, 100_000, ReleasePolicy.EARLIEST, DisputePolicy.HALT, this);
        byte[] output = new byte[64 << 10];
        Outcome first = Outcomes.of(OutcomeKind.EXECUTED, 1, output, 0);
        WeakReference<Outcome> oldest = new WeakReference<>(first);
        large.offer(0, first, 0);
        first = null;
        for (int position = 2; position <= 500; position++) {
            large.offer(0, Outcomes.of(OutcomeKind.EXECUTED, position, output, 0), 0);
        }

        assertThat(isCollected(oldest)).isTrue();
    }

    @Test
    void anInstanceThatContradictsAResultLongPastSuppliesNoMore() {
        Arbiter large = new Arbiter(2, 100_000, ReleasePolicy.EARLIEST, DisputePolicy.HALT, this);
        int given = 20_000;
        for (int position = 1; position <= given; position++) {
            large.offer(0, executed(position), 0);
        }
        large.offer(1, Outcomes.of(OutcomeKind.EXECUTED, 1, new byte[] {9}, 0), 0);
        for (int position = 2; position <= given; position++) {
            large.offer(1, executed(position), 0);
        }
        assertThat(large.isCounted(1)).isFalse();
        assertThat(halts).as("only the group halts for a result").isEmpty();

        large.offer(0, executed(given + 1), 0);

        assertThat(large.decidedPosition()).isEqualTo(given + 1);
    }

    private static Outcome offerToBoth(Arbiter arbiter, int position) {
        Outcome outcome = executed(position);
        arbiter.offer(0, outcome, 0);
        arbiter.offer(1, outcome, 0);
        return outcome;
    }

    private static boolean isCollected(WeakReference<?> reference) {
        for (int i = 0; i < 50 && reference.get() != null; i++) {
            System.gc();
        }
        return reference.get() == null;
    }

    private static Outcome executed(long position) {
        return Outcomes.of(OutcomeKind.EXECUTED, position, new byte[] {7}, 0);
    }
}
