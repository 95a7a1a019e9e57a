package io.dsfm.export.jdbc;

import static io.dsfm.export.jdbc.JdbcSinkContract.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** With H2, whose {@code abort} does nothing. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TimedConnectionTest {

    private final Semaphore permits = new Semaphore(1);

    private TimedConnection connection(Duration timeout) throws SinkException {
        return new TimedConnection(() -> DriverManager.getConnection("jdbc:h2:mem:"), timeout, permits);
    }

    @Test
    void abandonsACallThatNothingEndsAndBoundsSuchCalls() throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        var opened = DriverManager.getConnection("jdbc:h2:mem:");
        TimedConnection hanging = new TimedConnection(() -> opened, Duration.ofMillis(300), permits);
        CompletableFuture<Boolean> isRunning = new CompletableFuture<>();

        assertFails(Kind.TRANSIENT, "no answer", () -> hanging.call(open -> isRunning.complete(true) + answer.join()));
        hanging.close();
        if (isRunning.isDone()) { // a busy machine may time out before the call starts
            assertFails(Kind.TRANSIENT, "too many", () -> connection(Duration.ofHours(1)));
        }

        answer.complete("late");
        permits.acquire();
        assertThat(opened.isClosed()).isTrue();
    }

    @Test
    void keepsAnInterruptAndPassesOnUncheckedExceptions() throws Exception {
        TimedConnection connection = connection(Duration.ofHours(1));
        Thread.currentThread().interrupt();
        String answer = connection.call(open -> "answer");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(answer).isEqualTo("answer");

        assertThatThrownBy(() -> connection.call(open -> Integer.parseInt("x")))
                .isInstanceOf(NumberFormatException.class);
        connection.close();
        assertThat(permits.availablePermits()).isOne();
    }
}
