package io.dsfm.ratis.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class FirstCallersTest {

    private final FirstCallers callers = new FirstCallers(2 * FirstCallers.STEP_MILLIS);
    private final EmbeddedChannel listening = new EmbeddedChannel(callers);

    @BeforeEach
    void freezeTime() {
        listening.freezeTime();
    }

    @Test
    void aPauseOfThisProcessDoesNotCountAsListening() {
        pass();
        assertThat(callers.areHeard()).isFalse();
        pass();
        assertThat(callers.areHeard()).isTrue();
    }

    @Test
    void waitsForSlowHandshakesButNotForLaterCallers() {
        EmbeddedChannel welcomed = accept();
        EmbeddedChannel rejected = accept();
        pass();
        pass();
        accept();

        callers.onWelcome(welcomed);
        assertThat(callers.areHeard()).isFalse();
        rejected.close().syncUninterruptibly();
        assertThat(callers.areHeard()).isTrue();
    }

    private EmbeddedChannel accept() {
        EmbeddedChannel accepted = new EmbeddedChannel();
        listening.writeInbound(accepted);
        return accepted;
    }

    private void pass() {
        listening.advanceTimeBy(1, TimeUnit.MINUTES);
        listening.runScheduledPendingTasks();
    }
}
