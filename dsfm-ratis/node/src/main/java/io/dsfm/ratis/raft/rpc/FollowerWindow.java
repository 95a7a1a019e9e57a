package io.dsfm.ratis.raft.rpc;

import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.ratis.util.Timestamp;

/**
 * The flow control window for one follower: tracks requests in flight and limits their entries and bytes.
 *
 * <p>A failure or a log inconsistency starts a new epoch, in which all unanswered requests count as lost. Late replies
 * from an earlier epoch still confirm entries, but no longer affect the window.
 *
 * <p>Threading: one thread at a time; any thread may call {@link #inFlight}.
 */
final class FollowerWindow {

    /**
     * The limit on entries in flight. It is high because a follower replies only after its fsync, and entries must keep
     * reaching its memory while its disk stalls. It is below {@link PeerRpcType#UNFLUSHED_ENTRIES_MAX}, at which a
     * follower of 1.0 would wait for the disk while holding the locks that votes, heartbeats and the status need.
     */
    static final int IN_FLIGHT_MAX = 8_192;

    /** Bounds the memory used by a slow follower. */
    private static final long IN_FLIGHT_BYTES_MAX = 16L << 20;

    /** Requests with entries in flight, oldest first. */
    private final Deque<Sent> unanswered = new ArrayDeque<>();

    private int epoch;
    /** The size of {@code unanswered}, published for other threads. */
    private volatile int inFlight;

    private int inFlightEntries;
    private long inFlightBytes;
    private boolean isFirstAnswered;

    /**
     * A request in flight.
     *
     * @param firstIndex for a heartbeat, the index of the next entry to send
     * @param round the latest round of the {@link ReadQuorum} before the request was sent
     */
    record Sent(int epoch, long firstIndex, int entries, int sizeBytes, long round, Timestamp at, long atNanos) {}

    /** The number of requests with entries in flight. */
    int inFlight() {
        return inFlight;
    }

    /** Allows only one probing request until the follower has confirmed where its log ends. */
    boolean hasRoom() {
        return inFlightEntries < (isFirstAnswered ? IN_FLIGHT_MAX : 1) && inFlightBytes < IN_FLIGHT_BYTES_MAX;
    }

    Sent onSending(long firstIndex, int entries, int sizeBytes, long round) {
        Sent sent = new Sent(epoch, firstIndex, entries, sizeBytes, round, Timestamp.currentTime(), System.nanoTime());
        if (entries > 0) {
            unanswered.add(sent);
            setInFlight(inFlightEntries + entries, inFlightBytes + sizeBytes);
        }
        return sent;
    }

    boolean isCurrent(Sent sent) {
        return sent.epoch() == epoch;
    }

    void onSuccess() {
        isFirstAnswered = true;
    }

    /** The reply to the request has been processed. */
    void onAnswered(Sent sent) {
        if (isCurrent(sent) && sent.entries() > 0) {
            unanswered.remove(sent);
            setInFlight(inFlightEntries - sent.entries(), inFlightBytes - sent.sizeBytes());
        }
    }

    long firstUnanswered(long next) {
        Sent first = unanswered.peek();
        return first == null ? next : Math.min(first.firstIndex(), next);
    }

    /** Treats all unanswered requests as lost. */
    void startEpoch() {
        epoch++;
        unanswered.clear();
        setInFlight(0, 0);
        isFirstAnswered = false;
    }

    private void setInFlight(int entries, long bytes) {
        inFlight = unanswered.size();
        inFlightEntries = entries;
        inFlightBytes = bytes;
    }
}
