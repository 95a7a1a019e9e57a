package io.dsfm.ratis.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class BackgroundPreparationTest {

    private final BlockingQueue<String> steps = new LinkedBlockingQueue<>();
    private final BackgroundPreparation preparation = new BackgroundPreparation(Duration.ZERO);
    private final FakeNode node = new FakeNode();

    private static final class FakeNode {
        private final Semaphore polls = new Semaphore(0);
        private volatile boolean leads;
        private volatile boolean isCaughtUp;
        private volatile boolean isIdle;

        private boolean leads() {
            polls.release();
            return leads;
        }

        BackgroundPreparation.Node view() {
            return new BackgroundPreparation.Node(this::leads, () -> isCaughtUp, () -> isIdle);
        }
    }

    @AfterEach
    void close() {
        preparation.close();
    }

    @Test
    void warmsUpOnceTheNodeHasCaughtUpAndThenCreatesTheArchive() throws Exception {
        preparation.start(node.view(), () -> steps.add("warm-up"), () -> steps.add("archive"));
        node.polls.acquire(3);
        assertThat(steps).isEmpty();

        node.isCaughtUp = true;

        assertThat(steps.take()).isEqualTo("warm-up");
        assertThat(steps.take()).isEqualTo("archive");
    }

    @Test
    void aWarmUpBeforeTheStartIsAwaitedAndNotRepeated() throws Exception {
        BackgroundPreparation.warmUp(() -> steps.add("warm-up"), () -> false, "never");
        assertThat(steps.poll()).isEqualTo("warm-up");

        preparation.start(node.view(), null, () -> steps.add("archive"));

        assertThat(steps.take()).isEqualTo("archive");
    }

    @Test
    void aNodeThatHasJustStartedDelaysTheWarmUpEvenIfItHasCaughtUp() throws Exception {
        node.isCaughtUp = true;
        try (BackgroundPreparation delayed = new BackgroundPreparation(Duration.ofDays(1))) {
            delayed.start(node.view(), this::endless, () -> steps.add("archive"));
            node.polls.acquire(3);

            node.leads = true;

            assertThat(steps.take()).isEqualTo("archive");
        }
    }

    @Test
    void aLeaderSkipsTheWarmUp() throws Exception {
        node.leads = true;
        node.isCaughtUp = true;

        preparation.start(node.view(), () -> steps.add("warm-up"), () -> steps.add("archive"));

        assertThat(steps.take()).isEqualTo("archive");
    }

    @Test
    void winningAnElectionEndsTheWarmUp() throws Exception {
        node.isIdle = true;
        preparation.start(node.view(), this::endless, () -> steps.add("archive"));
        assertThat(steps.take()).isEqualTo("begun");

        node.leads = true;

        assertThat(steps.take()).isEqualTo("cleaned up");
        assertThat(steps.take()).isEqualTo("archive");
    }

    @Test
    void closingEndsTheWarmUpAndCreatesNoArchive() throws Exception {
        node.isCaughtUp = true;
        preparation.start(node.view(), this::endless, () -> steps.add("archive"));
        assertThat(steps.take()).isEqualTo("begun");

        preparation.close();

        assertThat(steps.take()).isEqualTo("cleaned up");
        assertThat(steps).isEmpty();
    }

    @Test
    void aFailedWarmUpStillLeadsToTheArchive() throws Exception {
        node.isCaughtUp = true;

        preparation.start(
                node.view(),
                () -> {
                    throw new OutOfMemoryError("injected");
                },
                () -> steps.add("archive"));

        assertThat(steps.take()).isEqualTo("archive");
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
