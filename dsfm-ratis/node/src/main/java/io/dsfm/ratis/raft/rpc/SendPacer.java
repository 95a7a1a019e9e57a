package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.raft.ReplicationDelay;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Paces replication to one follower according to a {@link ReplicationDelay}. If it is too early to send, schedules a
 * call of {@code onDue}.
 *
 * <p>Threading: one thread at a time; the timer, normally the link's event loop, calls {@code onDue}. At most one call is
 * scheduled at a time and none is cancelled, so an entry costs no timer operation.
 */
final class SendPacer {

    private final ReplicationDelay delay;
    private final ScheduledExecutorService timer;
    private final Runnable onDue;
    private volatile boolean isScheduled;

    private boolean wasSent;
    private long sentNanos;
    private long urgentSeen;

    SendPacer(ReplicationDelay delay, ScheduledExecutorService timer, Runnable onDue) {
        this.delay = delay;
        this.timer = timer;
        this.onDue = onDue;
    }

    /** Whether entries may be sent now, given the number of requests with entries in flight. */
    boolean isDue(int inFlight) {
        if (!delay.isPaced() || delay.urgent() != urgentSeen) {
            return true;
        }
        if (inFlight > 0) {
            return false; // checked again when a reply arrives
        }
        long waitNanos = delay.pauseNanos() - (System.nanoTime() - sentNanos);
        if (!wasSent || waitNanos <= 0) {
            return true;
        }
        if (!isScheduled) {
            isScheduled = true;
            timer.schedule(this::onTime, waitNanos, TimeUnit.NANOSECONDS);
        }
        return false;
    }

    private void onTime() {
        isScheduled = false;
        onDue.run();
    }

    /**
     * Entries are being sent.
     *
     * @param urgent the value of {@link ReplicationDelay#urgent} before the entries were read from the log
     */
    void onSending(long urgent) {
        if (delay.isPaced()) {
            urgentSeen = urgent;
            sentNanos = System.nanoTime();
            wasSent = true;
        }
    }
}
