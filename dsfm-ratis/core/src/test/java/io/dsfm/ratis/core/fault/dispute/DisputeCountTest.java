package io.dsfm.ratis.core.fault.dispute;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.outcome.Outcomes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DisputeCountTest {

    @ParameterizedTest
    @CsvSource({
        "2, 1, 0, false, UPHELD, UPHELD",
        "1, 2, 0, false, HALT, UPHELD",
        "3, 3, 0, false, HALT, UPHELD",
        "1, 1, 1, false, OPEN, UPHELD",
        "1, 1, 1, true, UPHELD, UPHELD",
        "2, 2, 2, true, OPEN, UPHELD",
        "0, 1, 2, true, OPEN, OPEN",
        "0, 2, 1, true, IRREPRODUCIBLE, IRREPRODUCIBLE"
    })
    void aVerdictHoldsWhateverTheMissingInstancesSay(
            int agreeing,
            int dissenting,
            int missing,
            boolean isAuthorMissing,
            DisputeCount.Verdict verdict,
            DisputeCount.Verdict ifTrusted) {
        DisputeCount count = new DisputeCount(agreeing, dissenting, missing, isAuthorMissing);

        assertThat(count.verdict(false)).isEqualTo(verdict);
        assertThat(count.verdict(true)).isEqualTo(ifTrusted);
    }

    @Test
    void countsLivingInstancesAndAssumesThatAnAbsentNodeIsLarge() {
        Stance agrees = new Stance(5, null, true);
        Stance dissentsLater = new Stance(5, Outcomes.checkpoint(6, 6, 0), false);
        Stance dissents = new Stance(4, Outcomes.checkpoint(5, 5, 0), false);
        Stance isBehind = new Stance(4, null, true);
        Stance threw = new Stance(5, null, false);
        List<List<Stance>> reported = List.of(List.of(agrees, dissentsLater, threw), List.of(dissents, isBehind));

        assertThat(DisputeCount.of(5, reported, 2, false)).isEqualTo(new DisputeCount(2, 1, 1, false));
        assertThat(DisputeCount.of(5, reported, 3, false)).isEqualTo(new DisputeCount(2, 1, 4, true));
        assertThat(DisputeCount.of(5, reported, 3, true).isAuthorMissing()).isFalse();
    }
}
