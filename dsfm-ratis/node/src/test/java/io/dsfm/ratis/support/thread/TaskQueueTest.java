package io.dsfm.ratis.support.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class TaskQueueTest {

    @Test
    void aBurstOfSlowTasksLeavesRoomForAnEntryAfterEach() {
        TaskQueue tasks = new TaskQueue();
        AtomicInteger done = new AtomicInteger();
        for (int i = 0; i < 2; i++) {
            tasks.offer(0, () -> {
                long startNanos = System.nanoTime();
                while (System.nanoTime() - startNanos <= TaskQueue.TURN_NANOS) {
                    Thread.onSpinWait();
                }
                done.incrementAndGet();
            });
        }

        assertThat(tasks.run(0)).isTrue();
        assertThat(done).hasValue(1);

        assertThat(tasks.run(0)).isTrue();
        assertThat(done).hasValue(2);
    }
}
