package io.dsfm.ratis.stored.replay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LimitFailuresTest {

    private final Throwable overflow = new IllegalStateException(new StackOverflowError());

    private final LimitFailures limits = new LimitFailures();

    @AfterEach
    void clearProperty() {
        System.clearProperty(LimitFailures.ACCEPT_PROPERTY);
    }

    @Test
    void anOrdinaryExceptionNeedsNoCheckpointWhateverItsMessageSays() {
        limits.onFallback(4, new IllegalStateException("\nio.dsfm.service.meter.Overrun: from a caller"));

        assertThat(limits.refusal("--until")).isEmpty();
    }

    @Test
    void aCheckpointConfirmsOnlyTheFailuresUpToItsSequence() {
        limits.onFallback(4, overflow);
        limits.onFallback(7, overflow);

        limits.onChecked(6);
        assertThat(limits.refusal("--until").orElseThrow()).contains("sequence=7, calls=1", "--until 6", "-Xss");
        assertThat(limits.suspect(6)).isEmpty();

        limits.onChecked(7);
        assertThat(limits.refusal("--until")).isEmpty();
    }

    @Test
    void theOperatorAcceptsFailuresOnlyUpToASequence() {
        limits.onFallback(4, overflow);
        limits.onFallback(7, overflow);

        System.setProperty(LimitFailures.ACCEPT_PROPERTY, "yes");
        assertThat(limits.refusal("").orElseThrow()).contains("found 'yes'");
        System.setProperty(LimitFailures.ACCEPT_PROPERTY, "4");
        assertThat(limits.refusal("").orElseThrow()).contains("sequence=7");
        System.setProperty(LimitFailures.ACCEPT_PROPERTY, "7");
        assertThat(limits.refusal("")).isEmpty();
    }

    @Test
    void advisesMoreHeapOnlyIfTheHeapWasExhausted() {
        assertThat(LimitFailures.advice(new IllegalStateException(new OutOfMemoryError())))
                .contains("-Xmx");
        assertThat(LimitFailures.advice(new IllegalStateException())).isEmpty();
    }
}
