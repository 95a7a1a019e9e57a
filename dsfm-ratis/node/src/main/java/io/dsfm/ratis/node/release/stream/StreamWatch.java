package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.support.thread.Daemons;
import java.util.function.LongSupplier;

/**
 * Notices that a node cannot continue its result stream, so that subscribers move to another node.
 *
 * <ul>
 *   <li><i>Behind:</i> the leader reports released results, and none of them arrives, whatever the cause.
 *   <li><i>Blocked:</i> the stream thread makes no progress. Only then are the retained results unavailable too.
 * </ul>
 *
 * <p>Readiness would not do: no node is ready in a halt, although a subscriber misses nothing there. A client leaves a node
 * without a leader by itself.
 *
 * <p>Threading: its own thread, because a hung disk can block both the stream thread and the tick thread. It counts checks instead
 * of time, so that a pause of the whole process is not a stall.
 */
public final class StreamWatch {
    private static final long CHECK_MILLIS = 100;
    private static final int BEHIND_CHECKS = 10;
    private static final int BLOCKED_CHECKS = 20;
    /** A leader reports several times in this period. During a failover, no other node is likely to be further. */
    private static final long HEARD_NANOS = 700_000_000L;

    private final StreamAgent stream;

    private final LongSupplier leaderSilentNanos;
    private final LongSupplier releasedSequence;

    private final Thread thread = Daemons.named("stream-watch").newThread(this::run);

    private long newestBefore;
    private long stepsBefore;
    private long behindChecks;

    private long blockedChecks;

    public StreamWatch(StreamAgent stream, LongSupplier leaderSilentNanos, LongSupplier releasedSequence) {

        this.stream = stream;

        this.leaderSilentNanos = leaderSilentNanos;
        this.releasedSequence = releasedSequence;
    }

    public void start() {
        thread.start();
    }

    public void stop() {
        thread.interrupt();
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(CHECK_MILLIS);
                checkThread();
                checkResults();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void checkThread() {
        long steps = stream.steps();
        blockedChecks = steps == stepsBefore ? blockedChecks + 1 : 0;
        stepsBefore = steps;
        stream.onBlocked(blockedChecks >= BLOCKED_CHECKS);
    }

    private void checkResults() {
        boolean hearsLeader = leaderSilentNanos.getAsLong() < HEARD_NANOS;

        long released = releasedSequence.getAsLong();
        long newest = stream.newest();
        boolean isBehind = hearsLeader && newest < released && newest == newestBefore;
        behindChecks = isBehind ? behindChecks + 1 : 0;
        newestBefore = newest;

        String stall = null;
        if (behindChecks >= BEHIND_CHECKS) {
            stall = "this node's result stream is stalled: newestSequence=" + newest + ", releasedSequence=" + released;
        }
        stream.onStall(stall);
    }
}
