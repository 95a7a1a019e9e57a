package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Outcome;
import io.dsfm.service.guard.Aborted;
import io.dsfm.service.guard.Attempt;
import io.dsfm.service.guard.CallGuard;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.Canonical;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import java.io.IOError;
import org.jspecify.annotations.Nullable;

/** Calls the handlers of one service object under the guard, and ends the transaction around them. */
final class Invoker {

    private record Abort(long sequence, String method, Aborted cause) {}

    final Rows rows;
    final Access access = new Access();
    final SystemTables system;
    final Founding founding;
    final PairTable pairs;
    final Outbox outbox;
    final Effects effects;
    final CallContext context;
    final Failures failures;
    final Indexes indexes;
    final Object service;
    private final CallGuard guard;
    private @Nullable Abort lastAbort;

    Invoker(Definition definition, Rows rows, CallGuard guard) {
        int outputBytesMax = definition.service().outputBytes();
        this.rows = rows;
        this.system = new SystemTables(rows, definition.handlers().timers());
        this.founding = new Founding(definition, rows, system);
        this.pairs = new PairTable(rows, system, founding);
        this.outbox = new Outbox(definition, rows, founding, pairs);
        this.effects = new Effects(outputBytesMax);
        Sender sender = new Sender(definition, founding, outbox, effects);
        this.context = new CallContext(definition, rows, access, system, founding, effects, sender);
        this.failures = new Failures(definition.log(), outputBytesMax);
        this.guard = guard;
        this.indexes = new Indexes(rows, access, definition.service().version());
        this.service = definition.newService(indexes.tables, access);
    }

    /** As {@link CallGuard#run}. */
    <T> @Nullable T run(String method, boolean isReplay, Attempt.Body<T> body, Runnable undo) throws Throwable {
        return guard.run(
                method,
                isReplay,
                attempt -> {
                    rows.attempt = attempt;
                    try {
                        return body.run(attempt);
                    } finally {
                        rows.attempt = null; // nothing may stop an undo
                    }
                },
                undo);
    }

    /** Calls the handler of an rpc, and returns the encoded response. */
    byte[] respond(Handler handler, byte[] request) throws Throwable {
        Message parsed = Canonical.parseRequest(handler.request(), request);
        founding.requireOwn(handler, request);
        Message response = call(handler, parsed);
        if (response == null) {
            throw new IllegalStateException("the handler returned null: method=" + handler.name()
                    + "; return a response, or throw a Rejection");
        }
        return Canonical.encode(response);
    }

    @Nullable
    Message call(Handler handler, Message request) throws Throwable {
        access.enter(handler.isQuery() ? Access.Phase.QUERY : Access.Phase.COMMAND);
        try {
            Message response = handler.call(service, request, context);
            rows.requireUsable();
            return response;
        } finally {
            access.leave();
        }
    }

    void callReply(ReplyHandler handler, byte[] request, EncodedOutcome outcome) throws Throwable {
        Message sent = handler.parseRequest(request);
        Outcome<Message> parsed = handler.parseOutcome(outcome);
        context.onReply();
        access.enter(Access.Phase.COMMAND);
        try {
            handler.call(service, sent, parsed, context);
            rows.requireUsable();
        } finally {
            access.leave();
        }
    }

    /** Undoes the transaction so far, for a repeat of its handler. */
    void restart() {
        undo();
        context.restart();
    }

    void undo() {
        effects.clear();
        rows.undo();
    }

    /** Undoes the transaction after an exception of its handler. */
    void fail(Throwable thrown, Outputs outputs) {
        Failures.throwIfFatal(thrown);
        undo();
        outputs.markFailed(thrown);
    }

    /** Ends the transaction without a result. */
    void abort(InputContext input, String method, Aborted cause, Outputs outputs) {
        throwIfBroken(cause);
        undo();
        rows.commit();
        lastAbort = new Abort(input.sequence(), method, cause);
        try {
            outputs.markAborted(cause);
        } catch (NoSuchMethodError e) {
            throw new IllegalStateException(
                    "this version of dsfm cannot abort a call; upgrade the node: " + cause.getMessage(), cause);
        }
    }

    /** Propagates a storage fault, with the engine's own error if that has ended the call. */
    void throwIfBroken(Throwable thrown) {
        if (rows.isBroken() && thrown.getCause() instanceof IOError error) {
            throw error;
        }
        rows.requireUsable();
    }

    /** Returns why the group has failed an input, as far as this instance knows. */
    Throwable causeOfFailure(InputContext input, String method) {
        Abort last = lastAbort;
        if (last != null && last.sequence() == input.sequence() && last.method().equals(method)) {
            return last.cause();
        }
        return new IllegalStateException("the group failed the call, because it exceeded a limit: method=" + method
                + "; see the log of the node that executed it");
    }
}
