package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.stored.results.ResultStore;
import io.dsfm.ratis.stream.ResultCodec;
import java.util.concurrent.TimeUnit;

/** Finds the first sequence of a subscription. */
final class StreamStart {

    /** After a clock has jumped ahead, log time stalls, and does not tell old results from new ones. */
    private static final long AHEAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private StreamStart() {}

    /** Returns the sequence, which may not be retained; {@code nowNanos} is this node's wall clock. */
    static long of(Subscribe request, ResultStore store, long nowNanos) {
        if (request.getFromOldest()) {
            return store.oldest();
        }
        if (request.getFromSequence() != 0) {
            return request.getFromSequence();
        }
        long openedNanos = request.getOpenedNanos();
        if (openedNanos <= 0) {
            return store.last() + 1;
        }
        long newestNanos = timestampNanos(store, store.last());
        boolean hasMissed = newestNanos >= openedNanos && newestNanos <= nowNanos + AHEAD_NANOS_MAX;
        return hasMissed ? firstSince(openedNanos, store) : store.last() + 1;
    }

    /** A binary search, since log time never decreases. A gap counts as being as new as the result after it. */
    private static long firstSince(long timeNanos, ResultStore store) {
        long low = store.oldest();
        long high = store.last();
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (timestampNanos(store, store.nextRetained(middle)) < timeNanos) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns 0 for a result that is not retained. */
    private static long timestampNanos(ResultStore store, long sequence) {
        long[] found = {0};
        store.read(sequence, record -> {
            found[0] = ResultCodec.timestampNanos(record);
            return false;
        });
        return found[0];
    }
}
