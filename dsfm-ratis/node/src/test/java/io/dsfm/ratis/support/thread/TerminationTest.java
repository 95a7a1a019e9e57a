package io.dsfm.ratis.support.thread;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class TerminationTest {

    @Test
    void aShutdownThatHangsIsAbandonedAndCanStillFinish() {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        CompletableFuture<Void> finished = new CompletableFuture<>();

        Termination.runWithin(Duration.ofMillis(10), "stop", () -> finished.complete(disk.join()));

        disk.complete(null);
        finished.join();
    }

    @Test
    void theCallerGetsTheFailureOfAShutdown() {
        RuntimeException failure = new IllegalStateException("cannot unlock");

        assertThatThrownBy(() -> Termination.runWithin(Duration.ofMinutes(1), "stop", () -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }
}
