package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The position that the consumer of a stream reads. */
final class StreamBufferTest {

    @Test
    void thePositionIsCurrentWhenFirstReadAndThenStaysUntilTheNextTake() throws InterruptedException {
        StreamBuffer buffer = new StreamBuffer(1, 1 << 10);
        buffer.pass(5, 44L);
        assertThat(buffer.nextSequence()).isEqualTo(5);

        buffer.pass(9, 88L);
        assertThat(buffer.chainDigest()).isEqualTo(44);

        assertThat(buffer.take(Duration.ZERO)).isNull();
        assertThat(buffer.chainDigest()).isEqualTo(88);
        assertThat(buffer.nextSequence()).isEqualTo(9);
    }
}
