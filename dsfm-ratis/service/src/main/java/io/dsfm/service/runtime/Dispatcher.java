package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.meter.Budget;
import io.dsfm.service.meter.MeteredCall;
import io.dsfm.service.meter.Overrun;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One service object on one set of rows. Calls its handlers, each input as a transaction.
 *
 * <pre>
 * the handler returns              commit; publish the reply, events and timer changes
 * it throws a Rejection            undo; reply with the rejection
 * it exceeds its budget            undo; mark the output as failed; reply INTERNAL
 * it throws a JVM or storage error propagate, which stops the instance
 * it throws anything else          undo; mark the output as failed; reply INTERNAL
 * </pre>
 */
final class Dispatcher {

    private static final long INDEX_RETRY_NANOS = 1_000_000_000L;

    final Indexes indexes;
    private final Definition definition;
    final Rows rows;
    private final Access access = new Access();
    final SystemTables system;
    private final Effects effects;
    private final CallContext context;
    final Failures failures;
    private final Overruns overruns;
    final Object service;

    Dispatcher(Definition definition, Rows rows) {
        int outputBytesMax = definition.service().outputBytes();
        this.definition = definition;
        this.rows = rows;
        this.system = new SystemTables(rows, definition.handlers().timers());
        this.effects = new Effects(outputBytesMax);
        this.context = new CallContext(definition, access, system, effects);
        this.failures = new Failures(definition.log(), outputBytesMax);
        this.overruns = new Overruns(rows, definition.service());
        this.indexes = new Indexes(rows, access, definition.service().version());
        this.service = definition.newService(indexes.tables, access);
    }

    void execute(InputContext input, ByteBuffer bytes, Outputs outputs) {
        context.onInput(input);
        rows.begin();
        String method = "";
        byte[] reply;
        try {
            Envelope envelope = Envelope.decode(bytes);
            Handler handler = definition.handlers().rpc(envelope.name());
            if (handler == null) {
                reply = failures.unknownMethod(envelope.name());
            } else {
                method = handler.name();
                Message request = Canonical.parseRequest(handler.request(), envelope.body());
                reply = respond(handler, callForInput(handler, request, envelope.body(), input));
            }
        } catch (Rejection rejection) {
            undo();
            reply = failures.rejected(method, rejection);
        } catch (Throwable thrown) {
            fail(thrown, outputs);
            reply = failures.failedInput(method, input.sequence());
        }
        rows.commit();
        outputs.reply(reply);
        effects.publish(outputs);
    }

    void onTimer(InputContext input, long timerId, Outputs outputs) {
        if (timerId == StateMachine.BACKGROUND_TIMER_ID) {
            List<Runnable> steps = indexes.steps();
            if (!steps.isEmpty()) {
                rows.begin();
                steps.get((int) (input.sequence() % steps.size()))
                        .run(); // a long fill must not hold up another index's check
                rows.commit();
            }
            return;
        }
        // The node has already removed the timer, so its row is deleted in a transaction of its own.
        rows.begin();
        SystemTables.Timer timer = system.removeTimer(timerId);
        rows.commit();
        if (timer == null) {
            outputs.markFailed(new IllegalStateException("a timer fired that is not pending: timerId=" + timerId));
            return;
        }
        Handler handler = timer.handler();
        context.onInput(input);
        rows.begin();
        boolean hasFullBudget =
                overruns.isFull(overruns.ofInput(handler.name(), timer.message(), input.timestampNanos()));
        try {
            callForInput(handler, Canonical.parseStored(handler.request(), timer.message()), timer.message(), input);
            effects.requireRoomFor(0);
        } catch (Rejection rejection) {
            undo();
            if (indexes.hasThrown(rejection)) { // a timer has no caller who would retry
                system.restoreTimer(timerId, timer);
                effects.schedule(timerId, input.timestampNanos() + INDEX_RETRY_NANOS);
            } else if (!input.isReplay()) {
                failures.logRejectedTimer(handler.name(), input.sequence(), rejection);
            }
        } catch (Throwable thrown) {
            fail(thrown, outputs);
            if (thrown instanceof Overrun && !hasFullBudget) { // it may be sound, and has no caller who would retry
                system.restoreTimer(timerId, timer);
                effects.schedule(timerId, input.timestampNanos() + Overruns.PERIOD.toNanos());
            }
        }
        rows.commit();
        effects.publish(outputs);
    }

    byte[] query(String caller, ByteBuffer bytes, BiConsumer<String, Throwable> onFailure) {
        context.onQuery(caller);
        rows.requireUsable();
        String method = "";
        try {
            Envelope envelope = Envelope.decode(bytes);
            Handler handler = definition.handlers().rpc(envelope.name());
            if (handler == null) {
                return failures.unknownMethod(envelope.name());
            }
            method = handler.name();
            if (!handler.isQuery()) {
                throw new Rejection(
                        Code.INVALID_ARGUMENT,
                        "the method is a command, not a query: method=" + method + "; submit it as an input");
            }
            return respond(handler, callForQuery(handler, envelope.body()));
        } catch (Rejection rejection) {
            rows.requireUsable();
            return failures.rejected(method, rejection);
        } catch (Throwable thrown) {
            Failures.throwIfFatal(thrown);
            rows.requireUsable();
            onFailure.accept(method, thrown);
            return failures.failedQuery(method);
        }
    }

    /** Runs the migration method, if there is one, and returns the catalog after it. Its writes cannot be undone. */
    byte[] migrate(int fromVersion, byte[] catalog) throws IOException {
        indexes.onActivated(fromVersion);
        MethodHandle migration = definition.handlers().migration();
        if (migration == null) {
            return catalog;
        }
        Migrator migrator = new Migrator(definition.schema(), catalog, rows, system, indexes.tables);
        try {
            MeteredCall.runOnce("@Migration", overruns.ofMigration(), () -> {
                access.enter(Access.Phase.MIGRATION);
                try (migrator) {
                    migrator.open();
                    migration.invoke(service, fromVersion, migrator);
                    return null;
                } finally {
                    access.leave();
                }
            });
        } catch (Throwable thrown) {
            Failures.throwIfFatal(thrown);
            rows.requireUsable();
            throw new IOException("the migration failed: fromVersion=" + fromVersion + ", cause=" + thrown, thrown);
        }
        rows.requireUsable();
        return migrator.catalog();
    }

    private byte[] respond(Handler handler, @Nullable Message response) {
        if (response == null) {
            throw new IllegalStateException("the handler returned null: method=" + handler.name()
                    + "; return a response, or throw a Rejection");
        }
        byte[] reply = Reply.ok(handler.name(), Canonical.encode(response)).encode();
        effects.requireRoomFor(reply.length);
        return reply;
    }

    private @Nullable Message callForInput(Handler handler, Message request, byte[] bytes, InputContext input)
            throws Throwable {
        Budget budget = overruns.ofInput(handler.name(), bytes, input.timestampNanos());
        try {
            return MeteredCall.run(handler.name(), budget, () -> call(handler, request), this::restart);
        } catch (Overrun overrun) {
            undo();
            overruns.onInput(handler.name(), bytes, input.timestampNanos());
            rows.commit(); // the caller's undo must not remove the record
            rows.begin();
            throw overrun;
        }
    }

    private @Nullable Message callForQuery(Handler handler, byte[] bytes) throws Throwable {
        Message request = Canonical.parseRequest(handler.request(), bytes);
        try {
            return MeteredCall.run(
                    handler.name(), overruns.ofQuery(handler.name(), bytes), () -> call(handler, request), () -> {});
        } catch (Overrun overrun) {
            overruns.onQuery(handler.name(), bytes);
            throw overrun;
        }
    }

    private void restart() {
        undo();
        context.restart();
    }

    private @Nullable Message call(Handler handler, Message request) throws Throwable {
        access.enter(handler.isQuery() ? Access.Phase.QUERY : Access.Phase.COMMAND);
        try {
            Message response = handler.call(service, request, context);
            rows.requireUsable();
            return response;
        } finally {
            access.leave();
        }
    }

    private void fail(Throwable thrown, Outputs outputs) {
        Failures.throwIfFatal(thrown);
        undo();
        outputs.markFailed(thrown);
    }

    private void undo() {
        effects.clear();
        rows.undo();
    }
}
