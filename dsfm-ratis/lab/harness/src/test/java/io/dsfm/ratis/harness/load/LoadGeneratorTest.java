package io.dsfm.ratis.harness.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** {@code WorkloadTest} covers the other loops, together with the result check. */
class LoadGeneratorTest {

    private static final class ManualClock implements LoadClock {
        private long nowNanos;

        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public void awaitNanos(long dueNanos) {
            nowNanos = Math.max(nowNanos, dueNanos);
        }
    }

    @Test
    void stopsAnOpenLoopOnceASecondOfRequestsIsUnanswered() throws InterruptedException {
        LoadGenerator generator = new LoadGenerator(CompletableFuture::new, Duration.ZERO, 1, new ManualClock());

        Measurement measured = generator.openLoopUntilSaturated(100, Duration.ofSeconds(10));

        assertThat(measured.sent()).isEqualTo(101);
        assertThat(measured.unanswered()).isEqualTo(101);
        assertThat(measured.seconds()).isEqualTo(1.01);
        assertThat(measured.isSustained()).isFalse();
    }

    @Test
    void aSustainedOpenLoopCoversTheWholeTime() throws InterruptedException {
        Sender immediate = () -> CompletableFuture.completedFuture("");
        LoadGenerator generator = new LoadGenerator(immediate, Duration.ZERO, 1, new ManualClock());

        Measurement measured = generator.openLoopUntilSaturated(100, Duration.ofSeconds(10));

        assertThat(measured.perSecond()).isEqualTo(100);
        assertThat(measured.isSustained()).isTrue();
    }

    @Test
    void aClosedLoopBacksOffOncePerFailure() throws InterruptedException {
        ManualClock clock = new ManualClock();
        Sender failsFirst = () -> {
            boolean isFirst = clock.nanoTime() == 0;
            clock.awaitNanos(clock.nanoTime() + 100_000);
            return isFirst
                    ? CompletableFuture.failedFuture(new IllegalStateException())
                    : CompletableFuture.completedFuture("");
        };

        Measurement measured =
                new LoadGenerator(failsFirst, Duration.ZERO, 10, clock).closedLoop(1, Duration.ofMillis(11));

        assertThat(measured.failed()).isEqualTo(1);
        assertThat(measured.sent())
                .as("10 ms of requests, after one pause of 1 ms")
                .isEqualTo(100);
    }
}
