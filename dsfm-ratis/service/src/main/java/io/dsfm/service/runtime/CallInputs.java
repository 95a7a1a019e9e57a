package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.guard.Aborted;
import io.dsfm.service.wire.CallMessages.Call;
import io.dsfm.service.wire.CallMessages.CallReply;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Fields;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Executes the inputs and queries of {@code calls.proto}, whose names start with {@code $}. An input that is rejected as a whole has
 * no effect. Only the handlers that they run are measured.
 */
final class CallInputs {

    private static final String FOUND = "$Found";
    private static final String OPEN = "$Open";
    private static final String DESCRIBE = "$Describe";
    private static final String CONTINUE = "$Continue";

    private final Definition definition;
    private final Invoker invoker;
    private final Rows rows;
    private final CallMeter meter;
    private final Inbox inbox;
    private final OutboxReport report;

    CallInputs(Definition definition, Invoker invoker, CallMeter meter) {
        this.definition = definition;
        this.invoker = invoker;
        this.rows = invoker.rows;
        this.meter = meter;
        this.inbox = new Inbox(rows, invoker.founding, invoker.pairs);
        this.report = new OutboxReport(invoker.founding, invoker.pairs, invoker.outbox);
    }

    static boolean isInput(String name) {
        return switch (name) {
            case Call.NAME, CallReply.NAME, Resolution.NAME, CONTINUE, FOUND, OPEN -> true;
            default -> false;
        };
    }

    static boolean isQuery(String name) {
        return name.equals(OutboxReport.NAME) || name.equals(DESCRIBE);
    }

    byte[] query(Envelope query) {
        try {
            byte[] response = query.name().equals(DESCRIBE) ? invoker.founding.describe() : report.answer(query.body());
            return Reply.ok(query.name(), response).encode();
        } catch (Rejection rejection) {
            return invoker.failures.rejected(query.name(), rejection);
        }
    }

    /**
     * Executes an input as a transaction.
     *
     * @param isFailed whether the group has decided to fail it, so that no handler may run
     */
    void execute(InputContext input, Envelope envelope, boolean isFailed, Outputs outputs) {
        invoker.context.onInput(input);
        rows.begin();
        byte[] reply;
        try {
            Delivery delivery = deliveryOf(envelope, input);
            reply = delivery == null
                    ? ok(envelope, control(envelope, input))
                    : deliver(delivery, envelope, input, isFailed, outputs);
            if (reply != null) {
                invoker.effects.requireRoomFor(reply.length);
            }
        } catch (Rejection rejection) {
            invoker.undo();
            reply = invoker.failures.rejected(envelope.name(), rejection);
        }
        if (reply != null) {
            rows.commit();
            outputs.reply(reply);
            invoker.effects.publish(outputs);
        }
    }

    private @Nullable Delivery deliveryOf(Envelope envelope, InputContext input) {
        return switch (envelope.name()) {
            case Call.NAME -> {
                Call call = Call.read(Fields.of(envelope.body()));
                Handler handler = definition.handlers().rpc(call.item().method());
                yield new IncomingCall(invoker, inbox, call, handler, input.timestampNanos());
            }
            case CallReply.NAME ->
                new IncomingReply(
                        invoker, invoker.pairs, invoker.outbox, CallReply.read(Fields.of(envelope.body())), input);
            case Resolution.NAME ->
                new Resolution(invoker, invoker.pairs, invoker.outbox, report, Fields.of(envelope.body()));
            default -> null;
        };
    }

    /** Executes an input that runs no handler. */
    private byte[] control(Envelope envelope, InputContext input) {
        if (envelope.name().equals(CONTINUE)) {
            Fields request = Fields.of(envelope.body());
            return report.describe(invoker.pairs.resume(request.string(1), request.fixed(2), request.fixed(3)));
        }
        byte[] description = invoker.founding.execute(envelope.name(), envelope.body());
        String name = invoker.founding.name();
        if (!name.isEmpty()) {
            invoker.outbox.onFounded(name, input.timestampNanos());
        }
        return description;
    }

    /** Returns the reply, or null if the execution is aborted. A failed input is admitted like any other. */
    private byte @Nullable [] deliver(
            Delivery delivery, Envelope envelope, InputContext input, boolean isFailed, Outputs outputs) {
        byte[] response = delivery.admit();
        if (response != null) {
            return ok(envelope, response);
        }
        String method = delivery.method();
        if (isFailed) {
            outputs.markFailed(invoker.causeOfFailure(input, method));
            meter.onFailed(input, method);
            return ok(envelope, delivery.fail(Failures.internal(method, input.sequence())));
        }
        long startNanos = meter.start(input);
        Code code = null;
        try {
            return run(delivery, envelope, input);
        } catch (Aborted aborted) {
            invoker.abort(input, method, aborted, outputs);
            return null;
        } catch (Rejection rejection) {
            code = rejection.code();
            invoker.undo();
            boolean isEarly = invoker.indexes.hasThrown(rejection);
            return ok(envelope, isEarly ? delivery.postpone(rejection) : fail(delivery, rejection));
        } catch (Throwable thrown) {
            code = Code.INTERNAL;
            invoker.fail(thrown, outputs);
            return ok(envelope, fail(delivery, Failures.internal(method, input.sequence())));
        } finally {
            meter.onInput(startNanos, input, method, code);
        }
    }

    private byte[] run(Delivery delivery, Envelope envelope, InputContext input) throws Throwable {
        invoker.context.onCallFrom(delivery.peer());
        byte[] reply = Objects.requireNonNull(
                invoker.run(delivery.method(), input.isReplay(), attempt -> ok(envelope, delivery.run()), () -> {
                    invoker.restart();
                    admitAgain(delivery);
                }));
        invoker.effects.requireRoomFor(reply.length);
        return reply;
    }

    private static byte[] fail(Delivery delivery, Rejection cause) {
        admitAgain(delivery);
        return delivery.fail(cause);
    }

    private static void admitAgain(Delivery delivery) {
        if (delivery.admit() != null) {
            throw new IllegalStateException("an input is not admitted again after an undo: peer=" + delivery.peer());
        }
    }

    private static byte[] ok(Envelope envelope, byte[] response) {
        return Reply.ok(envelope.name(), response).encode();
    }
}
