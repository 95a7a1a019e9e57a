package io.dsfm.ratis.application.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

final class RingTest {

    private static final int CAPACITY = 1_024;

    private final ByteBuffer memory = ByteBuffer.allocateDirect(CAPACITY + Ring.TRAILER_BYTES);
    private final Ring producer = new Ring(memory);
    private final Ring consumer = new Ring(memory);

    private static byte[] record(Random random) {
        byte[] bytes = new byte[random.nextInt(300)];
        random.nextBytes(bytes);
        return bytes;
    }

    private byte[] take() {
        byte[] bytes = new byte[consumer.length()];
        consumer.take(bytes, 0);
        return bytes;
    }

    @Test
    void behavesLikeAQueueWhenFullEmptyAndWrapping() {
        Random random = new Random(1);
        ArrayDeque<byte[]> expected = new ArrayDeque<>();
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            if (random.nextBoolean()) {
                byte[] bytes = record(random);
                if (producer.tryWrite(bytes.length + 1, bytes, 0, bytes.length)) {
                    expected.add(bytes);
                } else {
                    assertThat(expected).isNotEmpty();
                    refused++;
                }
            } else {
                assertThat(consumer.peek()).isEqualTo(!expected.isEmpty());
                if (!expected.isEmpty()) {
                    assertThat(consumer.code()).isEqualTo(expected.peek().length + 1);
                    assertThat(take()).isEqualTo(expected.poll());
                }
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void carriesRecordsBetweenThreads() {
        int records = 5_000;
        CompletableFuture<Void> written = CompletableFuture.runAsync(() -> {
            Random random = new Random(2);
            for (int i = 0; i < records; i++) {
                byte[] bytes = record(random);
                while (!producer.tryWrite(1, bytes, 0, bytes.length)) {
                    LockSupport.parkNanos(1);
                }
            }
        });
        Random random = new Random(2);
        int equal = 0;
        for (int i = 0; i < records; i++) {
            while (!consumer.peek()) {
                LockSupport.parkNanos(1);
            }
            equal += Arrays.equals(take(), record(random)) ? 1 : 0;
        }
        written.join();
        assertThat(equal).isEqualTo(records);
    }
}
