package io.dsfm.ratis.core.race;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The arbiter's ring creates no objects once it has reached its working size. */
final class OutcomeRingTest {

    private static final int RUN = 200;

    private final OutcomeRing ring = new OutcomeRing(2, 4 * RUN);

    @Test
    void reusesEverySetOfARunThatWasDroppedAtOnce() {
        List<OutcomeSet> dropped = beginRun(1);
        LongStream.rangeClosed(1, RUN).forEach(ring::drop);

        List<OutcomeSet> next = beginRun(RUN + 1);

        assertThat(next).containsExactlyInAnyOrderElementsOf(dropped);
        assertThat(ring.at(RUN).position).isZero();
        assertThat(ring.at(RUN + 1)).isSameAs(next.get(0));
    }

    private List<OutcomeSet> beginRun(long first) {
        return LongStream.range(first, first + RUN)
                .mapToObj(position -> ring.begin(position, 0))
                .toList();
    }
}
