package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.Fields;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The input {@code $Resolve}. If the reply handler fails again, the input is rejected, and the call stays unresolved. */
final class Resolution implements Delivery {

    static final String NAME = "$Resolve";

    private record Retry(ReplyHandler handler, Outbox.Entry entry, EncodedOutcome outcome) {}

    private final Invoker invoker;
    private final PairTable pairs;
    private final Outbox outbox;
    private final OutboxReport report;
    private final Fields request;
    private @Nullable Retry retry;

    Resolution(Invoker invoker, PairTable pairs, Outbox outbox, OutboxReport report, Fields request) {
        this.invoker = invoker;
        this.pairs = pairs;
        this.outbox = outbox;
        this.report = report;
        this.request = request;
    }

    @Override
    public byte @Nullable [] admit() {
        PairState pair = pairs.require(peer());
        long stream = request.fixed(2);
        long number = request.number(3);
        String call = "peer=" + pair.peer + ", stream=" + stream + ", number=" + number;
        Outbox.Entry entry = outbox.removeUnresolved(pair, stream, number);
        if (entry == null) {
            throw new Rejection(Code.NOT_FOUND, "no such unresolved call: " + call);
        }
        pairs.put(pair);
        if (!entry.shelf().expectsHandler() || request.number(5) != 0) {
            return report.describe(pair);
        }
        ReplyHandler handler = outbox.handlerOf(pair, entry);
        if (handler == null) {
            throw new Rejection(
                    Code.FAILED_PRECONDITION,
                    "this version has no @OnReply handler for the call: " + call + ", method="
                            + Failures.shownName(entry.item().method()) + "; deploy one, or drop the call");
        }
        // The receiver's own word counts more than an operator's.
        EncodedOutcome outcome = entry.outcome() != null ? entry.outcome() : EncodedOutcome.readFrom(request, 4);
        if (outcome == null) {
            throw new Rejection(
                    Code.FAILED_PRECONDITION,
                    "the outcome of the call is unknown: " + call + "; supply one, or drop the call");
        }
        retry = new Retry(handler, entry, outcome);
        return null;
    }

    @Override
    public String method() {
        return Objects.requireNonNull(retry).handler().name();
    }

    @Override
    public String peer() {
        return request.string(1);
    }

    @Override
    public byte[] run() throws Throwable {
        Retry call = Objects.requireNonNull(retry);
        invoker.callReply(call.handler(), call.entry().item().request(), call.outcome());
        return report.describe(pairs.require(peer()));
    }

    @Override
    public byte[] postpone(Rejection cause) {
        throw cause;
    }

    @Override
    public byte[] fail(Rejection cause) {
        throw cause;
    }
}
