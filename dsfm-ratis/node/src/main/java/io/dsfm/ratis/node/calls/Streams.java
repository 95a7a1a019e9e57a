package io.dsfm.ratis.node.calls;

import io.dsfm.ratis.proto.Calls;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far the calls to one peer have got. There is one stream, and one more for each time the group has lost history.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariants: {@code sentThrough} and {@code settledThrough} are committed, so they never decrease, although a read of the
 * outbox may be older than the receipt of a reply.
 */
final class Streams {

    static final class Stream {
        final long id;
        /** The last call in the outbox. */
        long sentThrough;
        /** The last call that is in flight or settled. */
        long takenThrough;
        /** The last call whose reply has been handled. */
        long settledThrough;
        /** The last call whose reply the peer has discarded. */
        long reportedThrough;

        private Stream(long id) {
            this.id = id;
        }

        private boolean isPending() {
            return sentThrough > settledThrough;
        }

        private void settle(long number) {
            settledThrough = Math.max(settledThrough, number);
            takenThrough = Math.max(takenThrough, number);
        }
    }

    /** Oldest first. */
    private final List<Stream> all = new ArrayList<>();

    void onRead(List<Calls.Pair.Sent> read) {
        for (Calls.Pair.Sent sent : read) {
            Stream stream = find(sent.getStream());
            if (stream == null) {
                stream = new Stream(sent.getStream());
                all.add(stream);
            }
            stream.sentThrough = Math.max(stream.sentThrough, sent.getSentThrough());
            stream.settle(sent.getSettledThrough());
        }
    }

    /** Returns the oldest stream with pending calls, or else the newest; null if there is none. */
    @Nullable
    Stream current() {
        Stream current = null;
        for (int i = 0; i < all.size() && (current == null || !current.isPending()); i++) {
            current = all.get(i);
        }
        return current;
    }

    boolean hasPending() {
        Stream current = current();
        return current != null && current.isPending();
    }

    boolean hasUntaken() {
        Stream current = current();
        return current != null && current.sentThrough > current.takenThrough;
    }

    /** Marks the call as in flight, if it is the next one. */
    boolean tryTake(Calls.Item item) {
        Stream current = current();
        boolean isNext =
                current != null && item.getStream() == current.id && item.getNumber() == current.takenThrough + 1;
        if (isNext) {
            current.takenThrough++;
        }
        return isNext;
    }

    /** No call is in flight any more. */
    void rewind() {
        all.forEach(stream -> stream.takenThrough = stream.settledThrough);
    }

    long settledThrough(long id) {
        Stream stream = find(id);
        return stream == null ? 0 : stream.settledThrough;
    }

    void onSettled(long id, long number) {
        Stream stream = find(id);
        if (stream != null) {
            stream.settle(number);
        }
    }

    /** Returns the oldest stream of which the peer may keep settled replies, or else the current one. */
    @Nullable
    Stream toReport() {
        return all.stream().filter(Streams::isUnreported).findFirst().orElse(current());
    }

    boolean hasUnreported() {
        return all.stream().anyMatch(Streams::isUnreported);
    }

    void onReported(long id, long number) {
        Stream stream = find(id);
        if (stream != null) {
            stream.reportedThrough = number;
        }
    }

    private static boolean isUnreported(Stream stream) {
        return stream.settledThrough > stream.reportedThrough;
    }

    private @Nullable Stream find(long id) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).id == id) {
                return all.get(i);
            }
        }
        return null;
    }
}
