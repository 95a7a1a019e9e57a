package io.dsfm.ratis.support.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class WakeTest {

    /** Far beyond what the test waits. */
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    private final AtomicLong looks = new AtomicLong();
    private final CountDownLatch isLooking = new CountDownLatch(1_000);
    private final Wake looking = new Wake(() -> {
        looks.incrementAndGet();
        isLooking.countDown();
        Thread.onSpinWait();
    });

    @Test
    void aSleepingThreadWakesForWork() throws InterruptedException {
        Wake sleeping = new Wake();
        Thread thread = waiting(sleeping);
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        sleeping.signal();

        assertGoesOn(thread);
    }

    @Test
    void aThreadThatDoesNotSleepLooksAllTheTimeAndGoesOnAtOnce() throws InterruptedException {
        Thread thread = waiting(looking);
        isLooking.await();

        looking.signal();

        assertGoesOn(thread);
    }

    @Test
    void aSignalGivenBeforeTheWaitCounts() throws InterruptedException {
        looking.signal();

        assertGoesOn(waiting(looking));

        assertThat(looks).hasValue(0);
    }

    @Test
    void aThreadThatDoesNotSleepWaitsNoLongerThanItMay() {
        long startNanos = System.nanoTime();

        looking.await(TimeUnit.MILLISECONDS.toNanos(2));

        assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(2));
        assertThat(looks).hasPositiveValue();
    }

    private static void assertGoesOn(Thread thread) throws InterruptedException {
        thread.join(10_000);
        assertThat(thread.isAlive()).isFalse();
    }

    private static Thread waiting(Wake wake) {
        Thread thread = new Thread(() -> wake.await(HOUR_NANOS), "wake-test");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
