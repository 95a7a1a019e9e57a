package io.dsfm.ratis.stored.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.raft.SnapshotListener;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks snapshot transfers between nodes. It cleans up after failed transfers, reports failures, and retains the log
 * after a snapshot while that snapshot is being sent.
 *
 * <p>Threading: any thread.
 */
public final class SnapshotTransfers implements SnapshotListener {

    /**
     * A transfer stops holding back the log after this many newer snapshots. A follower that slow could not catch up
     * from the log either.
     */
    private static final int NEWER_MAX = 4;

    /** A transfer that gets no further for this long no longer counts as advancing. */
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** An id that no transfer has. */
    private static final String NO_TRANSFER = "";

    /** The name for failures of incoming snapshots, regardless of the leader. */
    private static final String RECEIVED = "the snapshot from the leader";

    private static final long WITHHELD_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Headway withheld = new Headway();
    private final SnapshotStore store;
    private final SnapshotProblems problems;
    private final Map<String, Sending> sending = new ConcurrentHashMap<>();

    private final Map<String, Sent> sent = new ConcurrentHashMap<>();

    /**
     * How far the transfers to a node have got since the last one that succeeded.
     *
     * @param bytes the bytes of the current transfer
     * @param bytesMax the bytes of the transfer that got furthest
     * @param advancedNanos when {@code bytesMax} last grew
     */
    private record Sent(long bytes, long bytesMax, long advancedNanos) {

        /** Starts as stalled, so that a retry counts as advancing only once it has passed {@code bytesMax}. */
        static Sent restarted(long bytesMax) {
            return new Sent(0, bytesMax, System.nanoTime() - STALLED_NANOS);
        }

        boolean isAdvancing() {
            return System.nanoTime() - advancedNanos < STALLED_NANOS;
        }

        Sent plus(int more) {
            long total = bytes + more;
            return total > bytesMax
                    ? new Sent(total, total, System.nanoTime())
                    : new Sent(total, bytesMax, advancedNanos);
        }
    }

    /** An outgoing snapshot's index, and the number of snapshots taken since. */
    private record Sending(long index, int newer) {}

    public SnapshotTransfers(SnapshotStore store, SnapshotProblems problems) {
        this.store = store;
        this.problems = problems;
    }

    /**
     * Called after each new snapshot with the index through which this node could purge its log.
     *
     * @return that index, lowered to keep the entries that receivers of older snapshots need
     */
    public long purgeableThrough(long index) {
        long purgeable = index;
        for (String node : sending.keySet()) {
            Sending held =
                    sending.computeIfPresent(node, (to, before) -> new Sending(before.index(), before.newer() + 1));
            if (held != null && held.newer() <= NEWER_MAX) {
                purgeable = Math.min(purgeable, held.index());
            }
        }
        return purgeable;
    }

    /**
     * An unusable snapshot is normally replaced soon. But its replacement may need the receiver for a quorum, so it is sent in the end.
     * The receiver then stores entries, and is rebuilt like any node that has such a snapshot.
     */
    @Override
    public synchronized boolean maySend(long term, long index) {
        return store.maySend(new EntryId(term, index))
                || withheld.idleNanos(index, System.nanoTime()) > WITHHELD_NANOS_MAX;
    }

    @Override
    public void onSending(String to, long index) {
        sending.put(to, new Sending(index, 0));
        sent.compute(to, (node, before) -> Sent.restarted(before == null ? 0 : before.bytesMax()));
    }

    @Override
    public void onChunkSent(String to, int sizeBytes) {
        sent.computeIfPresent(to, (node, before) -> before.plus(sizeBytes));
    }

    /** Returns the bytes sent to a node, or 0 unless a transfer is advancing beyond all that failed before it. */
    public long advancingBytes(String to) {
        Sent now = sent.get(to);
        return now != null && now.isAdvancing() ? now.bytes() : 0;
    }

    @Override
    public void onSent(String to) {
        sending.remove(to);
        sent.remove(to);
        problems.onSucceeded(nameOfSent(to));
    }

    @Override
    public void onNotSent(String to, String reason) {
        sending.remove(to);
        problems.onFailed(nameOfSent(to), reason);
    }

    private static String nameOfSent(String to) {
        return "the snapshot for " + to;
    }

    @Override
    public void onReceiving(String from, String transferId) {
        store.removeTransfers(transferId);
    }

    @Override
    public void onChunksReceived() throws IOException {
        store.forceTransfers();
    }

    @Override
    public void onLogReplaced(long term, long index) {
        store.assumeInstalled(new EntryId(term, index));
    }

    @Override
    public void onReceived(String from) {
        problems.onSucceeded(RECEIVED);
    }

    @Override
    public void onNotReceived(String from, String reason) {
        store.removeTransfers(NO_TRANSFER);
        problems.onFailed(RECEIVED, reason + ", from=" + from);
    }
}
