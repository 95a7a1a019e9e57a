package io.dsfm.service.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class StableRandomTest {

    private final StableRandom random = new StableRandom(() -> {});

    @Test
    void theNumbersNeverChange() {
        // The first output of SplitMix64 for the seed 0.
        assertThat(random.nextLong()).isEqualTo(0xe220a8397b1dcdafL);
        byte[] bytes = new byte[3];
        random.nextBytes(bytes);

        assertThat(List.of(
                                Arrays.toString(bytes),
                                random.nextInt(),
                                random.nextInt(100),
                                random.nextLong(-5, Long.MAX_VALUE),
                                random.nextBoolean(),
                                Double.toHexString(random.nextDouble(1, 2)),
                                Float.toHexString(random.nextFloat()),
                                Double.toHexString(random.nextGaussian()),
                                Arrays.toString(random.ints(3, 0, 10).toArray()))
                        .toString())
                .isEqualTo("[[-12, 101, -71], 113532184, 44, 5009149828745571123, false, 0x1.f3b8488c368cbp0,"
                        + " 0x1.95fbbp-2, -0x1.ac41d95fb56ffp0, [1, 7, 7]]");
    }

    @Test
    void staysWithinItsBounds() {
        assertThat(random.ints(200, -2, 2).distinct()).containsExactlyInAnyOrder(-2, -1, 0, 1);
        assertThat(random.doubles(200, 1, Math.nextUp(1.0)).distinct()).containsExactly(1.0);
        assertThat(random.doubles(200, -Double.MAX_VALUE, Double.MAX_VALUE)).allMatch(Double::isFinite);
        assertThatIllegalArgumentException().isThrownBy(() -> random.nextInt(0)).withMessageContaining("bound=0");
    }

    @Test
    void hasTheExpectedDistributions() {
        assertThat(mean(random.doubles())).isCloseTo(0.5, within(0.02));
        assertThat(mean(DoubleStream.generate(random::nextExponential))).isCloseTo(1, within(0.05));
        assertThat(mean(DoubleStream.generate(random::nextGaussian).map(x -> x * x)))
                .isCloseTo(1, within(0.05));
    }

    private static double mean(DoubleStream numbers) {
        return numbers.limit(10_000).average().orElseThrow();
    }
}
