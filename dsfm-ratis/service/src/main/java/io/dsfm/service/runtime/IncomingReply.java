package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.CallMessages.CallReply;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Item;
import io.dsfm.service.wire.CallMessages.Receipt;
import io.dsfm.statemachine.InputContext;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The input {@code $Reply}. It settles a call only if that is the oldest of a running pair, and if the input names the history ids
 * that this group has accepted.
 */
final class IncomingReply implements Delivery {

    private record Settled(PairState pair, Outbox.Entry entry, ReplyHandler handler, EncodedOutcome outcome) {}

    private final Invoker invoker;
    private final PairTable pairs;
    private final Outbox outbox;
    private final CallReply reply;
    private final InputContext input;
    private @Nullable Settled settled;
    /** Of the call that this input has settled, or empty. */
    private String calledMethod = "";

    IncomingReply(Invoker invoker, PairTable pairs, Outbox outbox, CallReply reply, InputContext input) {
        this.invoker = invoker;
        this.pairs = pairs;
        this.outbox = outbox;
        this.reply = reply;
        this.input = input;
    }

    @Override
    public byte @Nullable [] admit() {
        PairState known = pairs.get(reply.peer());
        PairState pair = known != null ? known : pairs.require(reply.peer());
        Receipt.Kind kind = admit(pair);
        pairs.put(pair);
        return kind == null ? null : receipt(kind, pair, pair.stopped);
    }

    @Override
    public String method() {
        return settled().handler().name();
    }

    @Override
    public String peer() {
        return reply.peer();
    }

    @Override
    public byte[] run() throws Throwable {
        Settled call = settled();
        invoker.callReply(call.handler(), call.entry().item().request(), call.outcome());
        return receipt(Receipt.Kind.DONE, call.pair(), "");
    }

    @Override
    public byte[] postpone(Rejection cause) {
        PairState pair = pairs.require(reply.peer());
        return receipt(Receipt.Kind.RETRY, pair, invoker.failures.messageForReceipt(cause));
    }

    @Override
    public byte[] fail(Rejection cause) {
        Settled call = settled();
        leaveUnresolved(call.pair(), call.entry().withOutcome(call.outcome()), cause.toString());
        pairs.put(call.pair());
        return receipt(Receipt.Kind.DONE, call.pair(), Receipt.UNRESOLVED + invoker.failures.messageForReceipt(cause));
    }

    /** Returns null if a handler must run. */
    private Receipt.@Nullable Kind admit(PairState pair) {
        Receipt receipt = reply.receipt();
        if (reply.senderHistory() != pair.ownHistory()) {
            return Receipt.Kind.STOPPED;
        }
        if (receipt.receiverHistory() == PairState.NO_HISTORY) {
            return Receipt.Kind.RETRY;
        }
        if (receipt.kind() == Receipt.Kind.STOPPED && pair.peerHistory == PairState.NO_HISTORY) {
            pair.stop("the peer has stopped the pair"); // it may know calls that this group has lost with the pair
        }
        if (!pair.onPeerHistory(receipt.receiverHistory()) || receipt.kind() == Receipt.Kind.STOPPED) {
            return Receipt.Kind.STOPPED;
        }
        Item item = reply.item();
        if (item.number() <= pair.settledThrough(item.stream())) { // a greeting or a duplicate
            return Receipt.Kind.DONE;
        }
        PairState.Sent oldest = pair.oldestPending();
        boolean isOldest =
                oldest != null && oldest.stream == item.stream() && oldest.settledThrough + 1 == item.number();
        if (oldest == null || !isOldest || receipt.kind() == Receipt.Kind.RETRY) {
            return Receipt.Kind.RETRY;
        }
        return settle(pair, outbox.settle(pair, oldest));
    }

    private Receipt.@Nullable Kind settle(PairState pair, Outbox.Entry entry) {
        calledMethod = Failures.shownName(entry.item().method());
        ReplyHandler handler = outbox.handlerOf(pair, entry);
        boolean isForgotten = reply.receipt().kind() == Receipt.Kind.FORGOTTEN;
        EncodedOutcome outcome = isForgotten ? null : reply.receipt().outcome();
        if (outcome == null && !isForgotten) {
            throw new Rejection(Code.INVALID_ARGUMENT, "the receipt of a call has no outcome: peer=" + pair.peer);
        }
        if (handler != null && outcome != null) {
            settled = new Settled(pair, entry, handler, outcome);
            return null;
        }
        if (outcome == null) {
            leaveUnresolved(pair, entry, "the receiver has executed it, and has discarded its outcome");
        } else if (entry.shelf().expectsHandler()) {
            leaveUnresolved(
                    pair, entry.withOutcome(outcome), "this version has no @OnReply handler for its method and group");
        } else if (outcome.code() != null && !input.isReplay()) {
            invoker.failures.logDroppedRejection(pair.peer, entry.item().method(), outcome);
        }
        return Receipt.Kind.DONE;
    }

    private void leaveUnresolved(PairState pair, Outbox.Entry entry, String reason) {
        outbox.addUnresolved(pair, entry);
        if (!input.isReplay()) {
            invoker.failures.logUnresolved(pair.peer, entry.item(), reason);
        }
    }

    private byte[] receipt(Receipt.Kind kind, PairState pair, String detail) {
        long settledThrough = pair.settledThrough(reply.item().stream());
        String method = kind == Receipt.Kind.DONE ? calledMethod : "";
        return new Receipt(kind, pair.peerHistory, settledThrough, null, detail, method, 0).encode();
    }

    private Settled settled() {
        return Objects.requireNonNull(settled);
    }
}
