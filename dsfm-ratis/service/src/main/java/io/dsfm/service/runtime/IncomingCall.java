package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.CallMessages.Call;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Receipt;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The input {@code $Call}. Whatever its handler does, an admitted call gets an outcome. */
final class IncomingCall implements Delivery {

    private final Invoker invoker;
    private final Inbox inbox;
    private final Call call;
    private final @Nullable Handler handler;
    private final long nowNanos;
    private @Nullable PairState pair;

    IncomingCall(Invoker invoker, Inbox inbox, Call call, @Nullable Handler handler, long nowNanos) {
        this.invoker = invoker;
        this.inbox = inbox;
        this.call = call;
        this.handler = handler;
        this.nowNanos = nowNanos;
    }

    @Override
    public byte @Nullable [] admit() {
        Inbox.Admission admission = inbox.admit(call, nowNanos);
        pair = admission.pair();
        return admission.receipt() == null ? null : admission.receipt().encode();
    }

    @Override
    public String method() {
        return handler == null ? "" : handler.name();
    }

    @Override
    public String peer() {
        return call.from();
    }

    @Override
    public byte[] run() throws Throwable {
        if (!call.denial().isEmpty()) {
            throw new Rejection(Code.PERMISSION_DENIED, call.denial());
        }
        if (handler == null) {
            throw Failures.unimplemented(call.item().method());
        }
        byte[] response = invoker.respond(handler, call.item().request());
        if (response.length > Outbox.MESSAGE_BYTES_MAX) {
            throw new Rejection(
                    Code.RESOURCE_EXHAUSTED,
                    "the response is too large for a call from a group: method=" + handler.name() + ", bytes="
                            + response.length + ", accepted: up to " + Outbox.MESSAGE_BYTES_MAX);
        }
        // The receipt of a duplicate is longer than this one, and must fit too.
        invoker.effects.requireRoomFor(response.length + Failures.RECEIPT_OVERHEAD_BYTES);
        return keep(EncodedOutcome.ok(response));
    }

    @Override
    public byte[] postpone(Rejection cause) {
        long ownHistory = Objects.requireNonNull(pair).ownHistory();
        return new Receipt(Receipt.Kind.RETRY, ownHistory, call.item().number() - 1, messageOf(cause)).encode();
    }

    @Override
    public byte[] fail(Rejection cause) {
        return keep(EncodedOutcome.rejected(cause.code(), messageOf(cause)));
    }

    private String messageOf(Rejection cause) {
        return invoker.failures.messageForReceipt(cause);
    }

    private byte[] keep(EncodedOutcome outcome) {
        return inbox.keep(Objects.requireNonNull(pair), call.item(), outcome).encode();
    }
}
