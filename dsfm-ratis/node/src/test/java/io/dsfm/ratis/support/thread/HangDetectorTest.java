package io.dsfm.ratis.support.thread;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HangDetectorTest {

    private static final long TIMEOUT = 10_000;

    @ParameterizedTest
    @CsvSource({"0, 10001", "0.002, 10001", "1, 10001", "0.5, 20002", "0.03125, 320032"})
    void aCallThatGetsLittleCpuTimeHasLonger(double share, long hangsAfter) {
        HangDetector detector = new HangDetector(TIMEOUT, 500);
        long waited = 0;

        while (!detector.isHanging(waited, 500 + (long) (share * waited))) {
            waited++;
        }

        assertThat(waited).isEqualTo(hangsAfter);
    }
}
