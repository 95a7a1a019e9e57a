package io.dsfm.service.runtime;

import io.dsfm.service.wire.CallMessages.Item;
import io.dsfm.service.wire.FieldWriter;
import io.dsfm.service.wire.Fields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Answers the query {@code $Outbox}, and describes a pair. */
final class OutboxReport {

    static final String NAME = "$Outbox";

    /** Of all calls in one answer. Each read gets a share, and at least one call. */
    private static final int CALLS_BYTES_MAX = 1 << 20;
    /** Read from the store at a time, so that large calls are not read far beyond a share. */
    private static final int BATCH_CALLS = 128;

    private final Founding founding;
    private final PairTable pairs;
    private final Outbox outbox;

    OutboxReport(Founding founding, PairTable pairs, Outbox outbox) {
        this.founding = founding;
        this.pairs = pairs;
        this.outbox = outbox;
    }

    /** Takes an {@code OutboxRequest}, and returns {@code Pairs}. */
    byte[] answer(byte[] body) {
        Fields request = Fields.of(body);
        Map<String, Fields> reads = new HashMap<>();
        request.messages(1).forEach(read -> reads.put(read.string(1), read));
        boolean listsAll = request.number(2) != 0;
        FieldWriter out = new FieldWriter().string(1, founding.name()).fixed(2, pairs.history());
        for (PairState pair : pairs.all()) {
            Fields read = reads.get(pair.peer);
            boolean needsAttention = pair.pendingCalls() > 0 || pair.unresolvedCalls > 0 || pair.isStopped();
            if (read != null) {
                out.element(3, read(pair, read, CALLS_BYTES_MAX / reads.size()));
            } else if (listsAll || needsAttention) {
                out.element(3, describe(pair));
            }
        }
        return out.toBytes();
    }

    /** Returns a {@code Pair} without calls. */
    byte[] describe(PairState pair) {
        return summary(pair).toBytes();
    }

    private byte[] read(PairState pair, Fields read, int bytesMax) {
        FieldWriter out = summary(pair);
        boolean isUnresolved = read.number(5) != 0;
        PairState.Sent oldest = pair.oldestPending();
        long stream = read.fixed(2);
        long after = isUnresolved || (oldest != null && oldest.stream == stream) ? read.number(3) : 0;
        int callsLeft = (int) read.number(4);
        int bytesLeft = bytesMax;
        while (callsLeft > 0) {
            int count = Math.min(callsLeft, BATCH_CALLS);
            List<Outbox.Entry> batch = isUnresolved
                    ? outbox.unresolved(pair, stream, after, count)
                    : oldest == null ? List.of() : outbox.pending(pair, oldest, after, count);
            for (Outbox.Entry entry : batch) {
                Item item = entry.item();
                byte[] encoded = isUnresolved ? unresolved(entry) : item.encode();
                out.element(isUnresolved ? 11 : 10, encoded);
                bytesLeft -= encoded.length;
                if (bytesLeft <= 0) {
                    return out.toBytes();
                }
                stream = item.stream();
                after = item.number();
            }
            callsLeft = batch.size() < count ? 0 : callsLeft - count;
        }
        return out.toBytes();
    }

    private FieldWriter summary(PairState pair) {
        FieldWriter out = new FieldWriter()
                .string(1, pair.peer)
                .fixed(2, pair.peerHistory)
                .string(3, pair.stopped);
        for (PairState.Sent sent : pair.sent) {
            out.element(4, stream(sent.stream, sent.sentThrough, sent.settledThrough));
        }
        for (PairState.Received received : pair.received) {
            out.element(5, stream(received.stream, received.receivedThrough, received.keptReplies));
        }
        PairState.Sent oldest = pair.oldestPending();
        return out.number(6, pair.pendingCalls())
                .number(7, pair.pendingBytes)
                .number(
                        8,
                        oldest == null
                                ? 0
                                : outbox.pending(pair, oldest, 0, 1).get(0).sentNanos())
                .number(9, pair.unresolvedCalls);
    }

    /** {@code Pair.Sent} and {@code Pair.Received} have the same layout. */
    private static byte[] stream(long stream, long through, long count) {
        return new FieldWriter()
                .fixed(1, stream)
                .number(2, through)
                .number(3, count)
                .toBytes();
    }

    private static byte[] unresolved(Outbox.Entry entry) {
        FieldWriter out = new FieldWriter().element(1, entry.item().encode());
        if (entry.outcome() != null) {
            out.element(2, entry.outcome().encode());
        }
        return out.toBytes();
    }
}
