package io.dsfm.ratis.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.CommandProgress;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

/** The deadline of a long command counts only the time without progress. */
final class ProgressWatchTest {

    private final StringWriter printed = new StringWriter();
    private long nowNanos;
    private int restarts;
    private final ProgressWatch watch = new ProgressWatch(new PrintWriter(printed), () -> restarts++, () -> nowNanos);

    private static CommandProgress waiting(long remaining) {
        return CommandProgress.newBuilder().setRemaining(remaining).build();
    }

    @Test
    void workThatShowsNothingIsProgressAndIsPrintedEveryTwoSeconds() {
        for (int i = 0; i < 40; i++) {
            assertThat(watch.onReport(
                            "n1",
                            CommandProgress.newBuilder().setActivity("writing").build()))
                    .isTrue();
            nowNanos += 100_000_000;
        }
        assertThat(restarts).isEqualTo(40);
        assertThat(printed.toString().lines()).containsExactly("n1: writing", "n1: writing");
    }

    @Test
    void remembersTheStepAtWhichANodeHasStalledUntilItAdvances() {
        CommandProgress migrating =
                waiting(1).toBuilder().setActivity("migrating").build();
        watch.onReport("n1", migrating);
        watch.onReport("n1", migrating);
        assertThat(watch.stalledActivity("n1")).isEqualTo("migrating");
        assertThat(watch.stalledActivity("n2")).isNull();

        watch.onReport("n1", waiting(0));

        assertThat(watch.stalledActivity("n1")).isNull();
    }

    @Test
    void waitingIsProgressOnlyWhileTheRemainderReachesNewLows() {
        assertThat(watch.onReport("n1", waiting(9))).isTrue();
        assertThat(watch.onReport("n1", waiting(9))).isFalse();
        assertThat(watch.onReport("n1", waiting(12))).isFalse();
        assertThat(watch.onReport("n1", waiting(10))).isFalse();
        assertThat(watch.onReport("n2", waiting(10))).isTrue();
        assertThat(watch.onReport("n1", waiting(8))).isTrue();
        assertThat(restarts).isEqualTo(3);
    }
}
