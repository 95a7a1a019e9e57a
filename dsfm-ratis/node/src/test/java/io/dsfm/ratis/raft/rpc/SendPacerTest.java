package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.raft.ReplicationDelay;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class SendPacerTest {

    private static final Duration LONG = Duration.ofHours(1);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void withoutAHoldItIsAlwaysTime() {
        SendPacer pace = new SendPacer(ReplicationDelay.NONE, timer, () -> {});
        pace.onSending(0);

        assertThat(pace.isDue(7)).isTrue();
    }

    @Test
    void theFirstGoesAtOnceAndTheNextHasToWaitForItsAnswerAndItsTime() {
        SendPacer pace = new SendPacer(ReplicationDelay.every(LONG), timer, () -> {});

        assertThat(pace.isDue(0)).isTrue();
        pace.onSending(0);
        assertThat(pace.isDue(1)).isFalse();
        assertThat(pace.isDue(0)).isFalse();
    }

    @Test
    void whatIsUrgentGoesAtOnceAndOnlyThat() {
        ReplicationDelay hold = ReplicationDelay.every(LONG);
        SendPacer pace = new SendPacer(hold, timer, () -> {});
        pace.onSending(0);
        hold.begin(true);
        assertThat(pace.isDue(1)).as("it is not in the log yet").isFalse();
        hold.end();

        assertThat(pace.isDue(1)).isTrue();
        pace.onSending(hold.urgent());
        assertThat(pace.isDue(1)).isFalse();
    }

    @Test
    @Timeout(20)
    void whenItIsTimeTheSenderIsCalled() throws InterruptedException {
        CountDownLatch called = new CountDownLatch(1);
        SendPacer pace = new SendPacer(ReplicationDelay.every(Duration.ofMillis(50)), timer, called::countDown);
        do {
            pace.onSending(0);
        } while (pace.isDue(0) && !Thread.interrupted()); // only if this thread stood still for the whole pause

        assertThat(called.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(pace.isDue(0)).isTrue();
    }

    @Test
    void whatThisThreadAppendsIsHeldUntilItIsLetGo() {
        ReplicationDelay hold = ReplicationDelay.every(Duration.ZERO);
        AtomicInteger sent = new AtomicInteger();
        hold.add(sent::incrementAndGet);

        hold.begin(false);
        assertThat(hold.isHeld()).isTrue();
        assertThat(CompletableFuture.supplyAsync(hold::isHeld, timer).join())
                .as("in another thread")
                .isFalse();
        hold.end();
        assertThat(hold.isHeld()).isFalse();
        assertThat(sent).hasValue(0);

        hold.flush();
        assertThat(sent).hasValue(1);
    }

    /** The answer may leave while the entry is still on its way into the log: then there was nothing to be sent yet. */
    @Test
    void whatWasLetGoTooEarlyIsSentAtTheEnd() {
        ReplicationDelay hold = ReplicationDelay.every(Duration.ZERO);
        AtomicInteger sent = new AtomicInteger();
        hold.add(sent::incrementAndGet);

        hold.begin(false);
        hold.flush();
        hold.end();

        assertThat(sent).hasValue(2);
    }
}
