package io.dsfm.ratis.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class BackgroundPreparationTest {

    private final BlockingQueue<String> steps = new LinkedBlockingQueue<>();
    private final BackgroundPreparation preparation = new BackgroundPreparation(Duration.ZERO);

    @AfterEach
    void close() {
        preparation.close();
    }

    @Test
    void closingEndsTheStep() throws Exception {
        preparation.start(this::endless);
        assertThat(steps.take()).isEqualTo("begun");

        preparation.close();

        assertThat(steps.take()).isEqualTo("cleaned up");
    }

    @Test
    void aNodeThatStopsDuringTheDelayRunsNoStep() {
        try (BackgroundPreparation delayed = new BackgroundPreparation(Duration.ofDays(1))) {
            delayed.start(this::endless);
        }

        assertThat(steps).isEmpty();
    }

    private void endless() throws InterruptedException {
        steps.add("begun");
        try {
            new CountDownLatch(1).await();
        } finally {
            steps.add("cleaned up");
        }
    }
}
