package io.dsfm.demo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FailoverTimerTest {

    @Test
    void endsWithTheFirstResultOfAnOrderSubmittedAfterTheSignal() {
        FailoverTimer watch = new FailoverTimer();

        CompletableFuture<Long> takeover = watch.begin(100, 1_000);
        watch.onResult(100, 1_001);
        assertThat(takeover).isNotDone();
        watch.onResult(101, 5_000);
        watch.onResult(102, 6_000);

        assertThat(takeover).isCompletedWithValue(4_000L);
    }
}
