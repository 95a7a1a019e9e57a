package io.dsfm.ratis.support.thread;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for threads that write to the data directory, which must stay locked until they have ended. */
public final class Termination {

    private static final Logger LOG = LoggerFactory.getLogger(Termination.class);
    /** A stalled disk must not prevent the shutdown. */
    private static final long WAIT_SECONDS_MAX = 5;

    private Termination() {}

    /** Waits for the running tasks of an executor that was shut down. */
    public static void await(String name, ExecutorService executor) {
        try {
            if (!executor.awaitTermination(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("a thread is still running {} s after it was stopped: thread={}", WAIT_SECONDS_MAX, name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
