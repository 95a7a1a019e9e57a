package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.CallMessages.Call;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Item;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.service.wire.FieldWriter;
import io.dsfm.service.wire.Fields;
import io.dsfm.statemachine.Digest64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which incoming calls are executed, and keeps their outcomes until the sender has committed them.
 *
 * <p>Invariants: a call is executed only if it is the next of its stream, in a pair that is running, and if its input names the
 * history ids that this group has accepted.
 */
final class Inbox {

    /** What has become of a call. If there is no receipt, the call's number is used up, and {@link #keep} must follow. */
    record Admission(@Nullable PairState pair, @Nullable Receipt receipt) {}

    /** The detail of a greeting's receipt while another greeting would discard more replies. */
    private static final String MORE = "more";
    /** The detail of a receipt with an outcome that an earlier input has produced. */
    private static final String DUPLICATE = "duplicate";

    /** More than one, so that discarding keeps up with keeping. */
    private static final int DISCARDS_PER_CALL = 4;

    private static final int DISCARDS_PER_GREETING = 1024;
    /** The sender starts a stream with each restore. */
    private static final int STREAMS_MAX = 256;

    private static final byte KEPT = 0;

    private final Rows rows;
    private final Founding founding;
    private final PairTable pairs;
    private final TableSlot kept;

    Inbox(Rows rows, Founding founding, PairTable pairs) {
        this.rows = rows;
        this.founding = founding;
        this.pairs = pairs;
        this.kept = rows.table(SystemTables.CALLS_PREFIX + "replies");
    }

    /** Applies everything that an input says about its pair. Throws a {@link Rejection} if no courier would send it. */
    Admission admit(Call call, long nowNanos) {
        Item item = call.item();
        if (call.senderHistory() == PairState.NO_HISTORY || item.number() < 0 || call.settledThrough() < 0) {
            throw new Rejection(
                    Code.INVALID_ARGUMENT,
                    "invalid call: senderHistory=" + call.senderHistory() + ", number=" + item.number()
                            + ", settledThrough=" + call.settledThrough()
                            + ", accepted: a history id, and no negative number");
        }
        String unready = whyUnready(call, nowNanos);
        if (unready != null) {
            return new Admission(null, new Receipt(Receipt.Kind.RETRY, PairState.NO_HISTORY, 0, unready));
        }
        PairState pair = pairs.get(call.from());
        if (pair == null) {
            PairTable.requireValidName(call.from());
            pair = pairs.create(call.from(), nowNanos);
        }
        Receipt receipt = admit(pair, call);
        pairs.put(pair);
        return new Admission(pair, receipt);
    }

    /** Stores the outcome of a call that has been admitted, and returns its receipt. */
    Receipt keep(PairState pair, Item item, EncodedOutcome outcome) {
        byte[] row = new FieldWriter()
                .fixed(1, hashOf(item))
                .element(2, outcome.encode())
                .toBytes();
        rows.put(kept, pair.keyOf(KEPT, item.stream(), item.number()), row);
        return new Receipt(
                Receipt.Kind.DONE,
                pair.ownHistory(),
                item.number(),
                outcome,
                "",
                Failures.shownName(item.method()),
                item.stream());
    }

    private @Nullable String whyUnready(Call call, long nowNanos) {
        String name = founding.name();
        if (name.isEmpty()) {
            var unused = pairs.ensureHistory(nowNanos); // which makes the group's leader found it
            return "the group is not founded yet";
        }
        if (!name.equals(call.to())) {
            return "the call is addressed to another group: receiver=" + name
                    + "; check the sender's addresses, or after a restore, the receiver's own entry under 'calls'";
        }
        return founding.isOpen() ? null : "the shard waits for the other shards";
    }

    private @Nullable Receipt admit(PairState pair, Call call) {
        Item item = call.item();
        boolean knowsReceiver = call.receiverHistory() == pair.ownHistory();
        if (!knowsReceiver && call.receiverHistory() != PairState.NO_HISTORY) {
            // A pair that has accepted an id was stopped by the restore itself. The sender may not have been continued
            // yet.
            if (pair.peerHistory == PairState.NO_HISTORY) {
                pair.stop("this group has lost history");
            }
            var unused = pair.onPeerHistory(call.senderHistory());
            return stopped(pair, item);
        }
        if (!pair.onPeerHistory(call.senderHistory())) {
            return stopped(pair, item);
        }
        if (!knowsReceiver) {
            return receipt(item.number() == 0 ? Receipt.Kind.DONE : Receipt.Kind.RETRY, pair, item, "");
        }
        if (item.number() == 0) {
            return greet(pair, call);
        }
        PairState.Received stream = streamOf(pair, item);
        settle(pair, stream, call.settledThrough(), DISCARDS_PER_CALL);
        if (item.number() <= stream.receivedThrough) {
            return repeat(pair, item);
        }
        if (item.number() - 1 > stream.receivedThrough) {
            return receipt(Receipt.Kind.RETRY, pair, item, "");
        }
        stream.receivedThrough = item.number();
        if (stream.keptReplies++ == 0) {
            stream.firstKept = item.number();
        }
        return null;
    }

    private Receipt greet(PairState pair, Call call) {
        boolean hasMore = false;
        if (call.settledThrough() > 0) {
            PairState.Received stream = streamOf(pair, call.item());
            settle(pair, stream, call.settledThrough(), DISCARDS_PER_GREETING);
            hasMore = canDiscard(stream, call.settledThrough());
        }
        return receipt(Receipt.Kind.DONE, pair, call.item(), hasMore ? MORE : "");
    }

    private Receipt repeat(PairState pair, Item item) {
        byte[] row = rows.get(kept, pair.keyOf(KEPT, item.stream(), item.number()));
        if (row == null) {
            return receipt(Receipt.Kind.FORGOTTEN, pair, item, "");
        }
        Fields in = Fields.of(row);
        if (in.fixed(1) != hashOf(item)) {
            pair.stop("the peer has sent two different calls with one number: stream=" + item.stream() + ", number="
                    + item.number());
            return stopped(pair, item);
        }
        return new Receipt(
                Receipt.Kind.DONE,
                pair.ownHistory(),
                receivedThrough(pair, item),
                EncodedOutcome.readFrom(in, 2),
                DUPLICATE,
                Failures.shownName(item.method()),
                0);
    }

    /** Discards replies that the sender has committed. If it has committed more, this group has lost those calls. */
    private void settle(PairState pair, PairState.Received stream, long settledThrough, int discardsMax) {
        stream.receivedThrough = Math.max(stream.receivedThrough, settledThrough);
        for (int left = discardsMax; left > 0 && canDiscard(stream, settledThrough); left--) {
            byte[] key = pair.keyOf(KEPT, stream.stream, stream.firstKept);
            if (rows.put(kept, key, null) != null) {
                stream.keptReplies--;
                stream.firstKept++;
            } else { // lost calls have left a gap
                List<byte[]> next = rows.scan(kept, key, null, false, 1);
                stream.firstKept = PairState.numberOf(next.get(0));
            }
        }
    }

    private static boolean canDiscard(PairState.Received stream, long settledThrough) {
        return stream.keptReplies > 0 && stream.firstKept <= settledThrough;
    }

    private static PairState.Received streamOf(PairState pair, Item item) {
        PairState.Received stream = pair.received(item.stream());
        if (stream == null) {
            if (pair.received.size() >= STREAMS_MAX) {
                throw new Rejection(
                        Code.RESOURCE_EXHAUSTED,
                        "the peer has sent calls under too many history ids: peer=" + pair.peer + ", accepted: up to "
                                + STREAMS_MAX);
            }
            stream = new PairState.Received(item.stream());
            pair.received.add(stream);
        }
        return stream;
    }

    private static Receipt stopped(PairState pair, Item item) {
        String detail = pair.isStopped() ? pair.stopped : "the input names an earlier history id";
        return receipt(Receipt.Kind.STOPPED, pair, item, detail);
    }

    private static Receipt receipt(Receipt.Kind kind, PairState pair, Item item, String detail) {
        return new Receipt(kind, pair.ownHistory(), receivedThrough(pair, item), detail);
    }

    private static long receivedThrough(PairState pair, Item item) {
        PairState.Received stream = pair.received(item.stream());
        return stream == null ? 0 : stream.receivedThrough;
    }

    /** The hash of a string is the same on every JVM. */
    private static long hashOf(Item item) {
        return Digest64.append(item.method().hashCode(), item.request(), 0, item.request().length);
    }
}
