package io.dsfm.service.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The time in a query's budget. The test plays the clock. */
final class QueryClockTest {

    private long nowNanos;
    private final QueryBudget budget = new QueryBudget(() -> nowNanos);

    @Test
    void onePauseDoesNotMakeAPageLong() {
        assertThat(read(500, 1)).isEqualTo(500);

        nowNanos += TimeUnit.SECONDS.toNanos(1);

        assertThat(read(500, 1)).isEqualTo(500);
    }

    @Test
    void slowReadsUseUpTheBudget() {
        assertThat(read(1_000, 100)).isBetween(50, 100);
    }

    /** Returns how many of the rows the budget allows. */
    private int read(int rows, long microsPerRow) {
        int allowed = 0;
        while (allowed < rows && budget.trySpendOperation()) {
            nowNanos += TimeUnit.MICROSECONDS.toNanos(microsPerRow);
            allowed++;
        }
        return allowed;
    }
}
