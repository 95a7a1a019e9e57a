package io.dsfm.ratis.harness.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The clock that paces and times requests. Tests replace it. */
public interface LoadClock {

    LoadClock SYSTEM = new LoadClock() {
        private static final long LONGEST_PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void awaitNanos(long dueNanos) throws InterruptedException {
            for (long left = dueNanos - System.nanoTime(); left > 0; left = dueNanos - System.nanoTime()) {
                LockSupport.parkNanos(this, Math.min(left, LONGEST_PARK_NANOS));
                if (Thread.interrupted()) {
                    throw new InterruptedException("interrupted while pacing requests");
                }
            }
        }
    };

    /** A monotonic time, like {@link System#nanoTime()}. */
    long nanoTime();

    void awaitNanos(long dueNanos) throws InterruptedException;
}
