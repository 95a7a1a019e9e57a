package io.dsfm.service.runtime;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a group knows about its calls to and from one peer. It is a copy of one row of the {@link PairTable}.
 *
 * <pre>
 * NEW     --the peer's first history id--> RUNNING
 * NEW     --the peer knows another history of this group--> STOPPED
 * RUNNING --an unknown history id, or a number that is reused--> STOPPED
 * any     --this group loses history--> STOPPED
 * STOPPED --$Continue--> RUNNING
 * </pre>
 */
final class PairState {

    /** The calls that this group has made under one of its history ids. */
    static final class Sent {
        final long stream;
        long sentThrough;
        /** The calls up to this number have had their outcome, or are unresolved. */
        long settledThrough;

        Sent(long stream) {
            this.stream = stream;
        }
    }

    /** The calls that the peer has made under one of its history ids. */
    static final class Received {
        final long stream;
        long receivedThrough;
        long keptReplies;
        /** No reply below this number is kept. */
        long firstKept;

        Received(long stream) {
            this.stream = stream;
        }
    }

    static final long NO_HISTORY = 0;

    private static final int NUMBERS_BYTES = 4 * Long.BYTES + 4 * Integer.BYTES;

    final String peer;
    /** The peer's name in UTF-8. */
    final byte[] key;

    /** Oldest first. The last stream is named after the group's history id. */
    final List<Sent> sent = new ArrayList<>(1);

    final List<Received> received = new ArrayList<>(1);

    /** The peer's history ids that were accepted before {@link #peerHistory}. */
    private final List<Long> retired = new ArrayList<>();

    long peerHistory = NO_HISTORY;
    /** Why the pair is stopped, or empty. */
    String stopped = "";

    long pendingBytes;
    long unresolvedCalls;
    long unresolvedBytes;

    PairState(String peer, byte[] key) {
        this.peer = peer;
        this.key = key;
    }

    /** The stream that takes new calls. */
    Sent current() {
        return sent.get(sent.size() - 1);
    }

    long ownHistory() {
        return current().stream;
    }

    /** Returns the oldest stream with pending calls, or null. */
    @Nullable
    Sent oldestPending() {
        for (Sent stream : sent) {
            if (stream.settledThrough < stream.sentThrough) {
                return stream;
            }
        }
        return null;
    }

    long pendingCalls() {
        long calls = 0;
        for (Sent stream : sent) {
            calls += stream.sentThrough - stream.settledThrough;
        }
        return calls;
    }

    long settledThrough(long stream) {
        for (Sent each : sent) {
            if (each.stream == stream) {
                return each.settledThrough;
            }
        }
        return 0;
    }

    @Nullable
    Received received(long stream) {
        for (Received each : received) {
            if (each.stream == stream) {
                return each;
            }
        }
        return null;
    }

    boolean isStopped() {
        return !stopped.isEmpty();
    }

    /** The first reason stays. */
    void stop(String reason) {
        if (!isStopped()) {
            stopped = reason;
        }
    }

    boolean isRetired(long history) {
        return retired.contains(history);
    }

    /**
     * Takes note of the history id that the peer has named, and returns whether calls and replies may pass. The first id is
     * trusted. A retired one comes from a delayed input, and means nothing.
     */
    boolean onPeerHistory(long history) {
        if (peerHistory == NO_HISTORY && !isStopped()) {
            peerHistory = history;
        } else if (history != peerHistory && !isRetired(history)) {
            stop("the peer has lost history");
        }
        return history == peerHistory && !isStopped();
    }

    /** Continues with this history id of the peer. */
    void accept(long history) {
        if (peerHistory != history && peerHistory != NO_HISTORY) {
            retired.add(peerHistory);
        }
        peerHistory = history;
        stopped = "";
    }

    /** Every call reads and writes this row, so it has a fixed layout rather than fields. A later one may append to it. */
    byte[] encode() {
        byte[] reason = stopped.getBytes(StandardCharsets.UTF_8);
        int listedNumbers = 3 * sent.size() + 4 * received.size() + retired.size();
        ByteBuffer out = ByteBuffer.allocate(NUMBERS_BYTES + listedNumbers * Long.BYTES + reason.length);
        out.putLong(peerHistory).putLong(pendingBytes).putLong(unresolvedCalls).putLong(unresolvedBytes);
        out.putInt(sent.size());
        for (Sent stream : sent) {
            out.putLong(stream.stream).putLong(stream.sentThrough).putLong(stream.settledThrough);
        }
        out.putInt(received.size());
        for (Received stream : received) {
            out.putLong(stream.stream).putLong(stream.receivedThrough);
            out.putLong(stream.keptReplies).putLong(stream.firstKept);
        }
        out.putInt(retired.size());
        for (long history : retired) {
            out.putLong(history);
        }
        return out.putInt(reason.length).put(reason).array();
    }

    static PairState decode(String peer, byte[] key, byte[] row) {
        ByteBuffer in = ByteBuffer.wrap(row);
        PairState pair = new PairState(peer, key);
        pair.peerHistory = in.getLong();
        pair.pendingBytes = in.getLong();
        pair.unresolvedCalls = in.getLong();
        pair.unresolvedBytes = in.getLong();
        for (int left = in.getInt(); left > 0; left--) {
            Sent stream = new Sent(in.getLong());
            stream.sentThrough = in.getLong();
            stream.settledThrough = in.getLong();
            pair.sent.add(stream);
        }
        for (int left = in.getInt(); left > 0; left--) {
            Received stream = new Received(in.getLong());
            stream.receivedThrough = in.getLong();
            stream.keptReplies = in.getLong();
            stream.firstKept = in.getLong();
            pair.received.add(stream);
        }
        for (int left = in.getInt(); left > 0; left--) {
            pair.retired.add(in.getLong());
        }
        int reasonBytes = in.getInt();
        pair.stopped = reasonBytes == 0 ? "" : new String(row, in.position(), reasonBytes, StandardCharsets.UTF_8);
        return pair;
    }

    /** Returns the key of a row that belongs to a call. The calls of a stream are adjacent, in the order of their numbers. */
    byte[] keyOf(byte kind, long stream, long number) {
        return ByteBuffer.allocate(2 + key.length + 2 * Long.BYTES)
                .put(kind)
                .put((byte) key.length)
                .put(key)
                .putLong(stream)
                .putLong(number)
                .array();
    }

    static long streamOf(byte[] callKey) {
        return ByteBuffer.wrap(callKey).getLong(callKey.length - 2 * Long.BYTES);
    }

    static long numberOf(byte[] callKey) {
        return ByteBuffer.wrap(callKey).getLong(callKey.length - Long.BYTES);
    }
}
