package io.dsfm.export;

import io.dsfm.export.ExportException.Reason;
import io.dsfm.ratis.stream.StreamResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the results after the position into a batch, and subscribes again where that cannot skip any. A batch is
 * whatever arrived during the previous transaction, up to a limit that keeps transactions well within the lease.
 *
 * <p>Threading: one thread.
 */
final class Subscription {

    /** How long to wait for an unreachable member that may retain results that the others have discarded. */
    static final long MISSING_MEMBER_MILLIS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(Exporter.class);

    private static final int RESULTS_FIRST = 64;
    private static final int RESULTS_MAX = 8_192;
    private static final long BYTES_MAX = 2 << 20;
    private static final long RETRY_MILLIS = 1_000;

    private final Feed feed;
    private final long from;
    private final long transactionMillis;
    private final Function<String, ExportException> otherHistory;
    private final List<StreamResult> pending = new ArrayList<>();
    private long pendingBytes;
    private int limit = RESULTS_FIRST;
    private boolean isOpen;
    /** Whether every member was up when the subscription was opened. */
    private boolean wasComplete;
    /** When the reachable nodes first lacked the next result; null if they have sent one since. */
    private @Nullable Long tooOldMillis;

    private long reopenMillis;

    /**
     * Creates a closed subscription.
     *
     * @param from the configured start, for messages
     * @param transactionMillis how long a transaction should take at most
     */
    Subscription(Feed feed, long from, long transactionMillis, Function<String, ExportException> otherHistory) {
        this.feed = feed;
        this.from = from;
        this.transactionMillis = transactionMillis;
        this.otherHistory = otherHistory;
        this.reopenMillis = feed.millis();
    }

    /** Adds the results that have arrived to the batch, and waits for the first one. */
    void fill(@Nullable Position position, GroupView group, long waitMillis)
            throws ExportException, InterruptedException {
        if (!isOpen) {
            if (feed.millis() - reopenMillis < 0) {
                feed.sleep(waitMillis);
                return;
            }
            feed.subscribe(position);
            isOpen = true;
            wasComplete = group.isComplete();
        }
        try {
            while (pending.size() < limit && pendingBytes < BYTES_MAX) {
                StreamResult result = feed.take(pending.isEmpty() ? waitMillis : 0);
                if (result == null) {
                    return;
                }
                pending.add(result);
                pendingBytes += result.encoded().length;
                tooOldMillis = null;
            }
        } catch (Feed.Ended ended) {
            if (pending.isEmpty()) { // otherwise the stream reports its end again once they are written
                onEnded(ended, position, group);
            }
        }
    }

    private void onEnded(Feed.Ended ended, @Nullable Position position, GroupView group) throws ExportException {
        close();
        String message = String.valueOf(ended.getMessage());
        switch (ended.reason) {
            case TOO_SLOW, CLOSED -> LOG.info("subscribing again: {}", message);
            case TOO_OLD -> onTooOld(ended, position == null ? Math.max(1, from) : position.sequence() + 1, group);
            case CONTRADICTED -> throw otherHistory.apply(message);
            case REFUSED -> throw new ExportException(ended.isDenied ? Reason.NOT_PERMITTED : Reason.INVALID, message);
        }
    }

    private void onTooOld(Feed.Ended ended, long next, GroupView group) throws ExportException {
        long nowMillis = feed.millis();
        boolean isFirst = tooOldMillis == null;
        long sinceMillis = tooOldMillis == null ? nowMillis : tooOldMillis;
        tooOldMillis = sinceMillis;
        // The first answer may predate a member's return, or come from a subscription that fell behind on one node.
        boolean isConfirmedByAll = !isFirst && wasComplete && group.isComplete();
        if (isConfirmedByAll || nowMillis - sinceMillis >= MISSING_MEMBER_MILLIS) {
            throw new ExportException(
                    Reason.NOT_RETAINED,
                    "the next result to export is no longer retained: sequence=" + next + ", oldestSequence="
                            + ended.oldestSequence
                            + (group.missing().isEmpty()
                                    ? ""
                                    : "; these members are unreachable and may still have it: " + group.missing()));
        }
        if (isFirst) {
            LOG.warn(
                    "no reachable node retains the next result, asking again: sequence={}, unreachable={}",
                    next,
                    group.missing());
        }
        reopenMillis = nowMillis + RETRY_MILLIS;
    }

    /** Returns the start of the batch, up to and including a sequence. */
    List<StreamResult> upTo(long sequence) {
        int count = pending.size();
        while (count > 0 && pending.get(count - 1).sequence() > sequence) {
            count--;
        }
        return List.copyOf(pending.subList(0, count));
    }

    /** Returns the last sequence in the batch, or 0 if the batch is empty. */
    long lastSequence() {
        return pending.isEmpty() ? 0 : pending.get(pending.size() - 1).sequence();
    }

    void onWritten(int count, long tookMillis) {
        if (tookMillis > transactionMillis) {
            limit = Math.max(1, count / 2);
        } else if (count >= limit && tookMillis < transactionMillis / 2) {
            limit = Math.min(RESULTS_MAX, 2 * limit);
        }
        List<StreamResult> written = pending.subList(0, count);
        written.forEach(result -> pendingBytes -= result.encoded().length);
        written.clear();
    }

    /** Drops the batch. Since it may have failed because of its size, the next one is smaller. */
    void close() {
        if (!pending.isEmpty()) {
            limit = Math.max(1, Math.min(RESULTS_FIRST, limit / 2));
        }
        pending.clear();
        pendingBytes = 0;
        if (isOpen) {
            isOpen = false;
            feed.unsubscribe();
        }
    }
}
