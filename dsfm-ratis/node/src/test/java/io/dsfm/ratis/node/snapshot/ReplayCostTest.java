package io.dsfm.ratis.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a local snapshot is worth its cost, under a steady load that is sampled once per second. */
final class ReplayCostTest {
    private static final long MILLI = 1_000_000;
    private static final int NEVER = 1_000;

    private final ReplayCost cost = new ReplayCost(0);
    private long nowNanos;
    private long index;
    private long sequence;

    @ParameterizedTest
    @CsvSource({
        // entries and inputs per second, always busy, MB of state, pause and write in ms, seconds between snapshots
        "0,         0, false,   0,  0,   1, 1000",
        "10,       10, false,   0,  0,   1,   81",
        "10,       10, true,    0,  0,   1,    3",
        "1000, 100000, false,   0,  0,   1,    2",
        "1000, 100000, false,   0, 20,   1,   10",
        "1000, 100000, false,   0,  0, 300,   30",
        "1000, 100000, false, 500,  0,   1,  250",
        "10,       10, false, 500,  0,   1, 1000"
    })
    void aCostlierSnapshotWaitsLonger(
            int entries, int inputs, boolean isBusy, long megabytes, long pauseMillis, long writeMillis, int seconds) {
        cost.onAttempt(0, pauseMillis * MILLI, writeMillis * MILLI);
        cost.onAttempt(0, pauseMillis * MILLI, writeMillis * MILLI);

        assertThat(secondsUntilDue(entries, inputs, isBusy, megabytes * 1_000_000))
                .isEqualTo(seconds);
    }

    @Test
    void waitsAfterTheStartAndAfterRefusalsButNotAfterOneOutlier() {
        assertThat(secondsUntilDue(10_000, 10_000, false, 0)).isEqualTo(5);

        cost.onAttempt(nowNanos, 100 * MILLI, 100 * MILLI);
        assertThat(secondsUntilDue(10_000, 10_000, false, 0)).isEqualTo(2);

        cost.onAttempt(nowNanos, 0, 0);
        cost.onNotTaken();
        assertThat(secondsUntilDue(10_000, 10_000, false, 0)).isEqualTo(4);
    }

    @Test
    void neitherAStallNorTheInputsBeforeASnapshotCount() {
        secondsUntilDue(10, 100_000, true, 0);
        cost.startFrom(index);

        secondsUntilDue(0, 0, true, 0);

        assertThat(secondsUntilDue(1, 1, false, 0))
                .as("only the new entries count")
                .isEqualTo(807);
    }

    private int secondsUntilDue(int entries, int inputs, boolean isBusy, long sizeBytes) {
        int seconds = 0;
        for (; seconds < NEVER && !cost.justifies(sizeBytes); seconds++) {
            nowNanos += 1_000 * MILLI;
            index += entries;
            sequence += inputs;
            cost.sample(nowNanos, index, sequence, isBusy);
        }
        return seconds;
    }
}
