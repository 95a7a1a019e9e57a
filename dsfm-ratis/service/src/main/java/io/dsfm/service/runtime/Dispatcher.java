package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.guard.Aborted;
import io.dsfm.service.guard.Attempt;
import io.dsfm.service.guard.CallGuard;
import io.dsfm.service.guard.MigrationGuard;
import io.dsfm.service.guard.OverBudget;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOError;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One service object on one set of rows. Calls its handlers, each input as a transaction.
 *
 * <pre>
 * the handler returns              commit; publish the reply, events and timer changes
 * it throws a Rejection            undo; reply with the rejection
 * it is stopped, or the JVM fails  undo; mark the execution as aborted; no output
 * the storage engine fails         propagate, which stops the instance
 * it throws anything else          undo; mark the output as failed; reply INTERNAL
 * </pre>
 */
final class Dispatcher {

    private record Abort(long sequence, String method, Aborted cause) {}

    private static final long INDEX_RETRY_NANOS = 1_000_000_000L;

    final Indexes indexes;
    private final Definition definition;
    final Rows rows;
    private final Access access = new Access();
    final SystemTables system;
    private final Effects effects;
    private final CallContext context;
    final Failures failures;
    private final CallGuard guard;
    private final CallMeter meter;
    final Object service;
    private @Nullable Abort lastAbort;

    Dispatcher(Definition definition, Rows rows, CallGuard guard, CallMeter meter) {
        int outputBytesMax = definition.service().outputBytes();
        this.definition = definition;
        this.rows = rows;
        this.system = new SystemTables(rows, definition.handlers().timers());
        this.effects = new Effects(outputBytesMax);
        this.context = new CallContext(definition, rows, access, system, effects);
        this.failures = new Failures(definition.log(), outputBytesMax);
        this.guard = guard;
        this.meter = meter;
        this.indexes = new Indexes(rows, access, definition.service().version());
        this.service = definition.newService(indexes.tables, access);
    }

    void execute(InputContext input, ByteBuffer bytes, Outputs outputs) {
        long startNanos = meter.start(input);
        context.onInput(input);
        rows.begin();
        String method = "";
        Code code = null;
        byte[] reply;
        try {
            Envelope envelope = Envelope.decode(bytes);
            Handler handler = definition.handlers().rpc(envelope.name());
            if (handler == null) {
                code = Code.UNIMPLEMENTED;
                reply = failures.unknownMethod(envelope.name());
            } else {
                method = handler.name();
                reply = answer(handler, envelope.body(), input.isReplay(), this::restart);
            }
        } catch (Aborted aborted) {
            abort(input, method, aborted, outputs);
            meter.onInput(startNanos, input, method, null);
            return;
        } catch (Rejection rejection) {
            undo();
            code = rejection.code();
            reply = failures.rejected(method, rejection);
        } catch (Throwable thrown) {
            fail(thrown, outputs);
            code = Code.INTERNAL;
            reply = failures.failedInput(method, input.sequence());
        }
        rows.commit();
        outputs.reply(reply);
        effects.publish(outputs);
        meter.onInput(startNanos, input, method, code);
    }

    void onTimer(InputContext input, long timerId, Outputs outputs) {
        if (timerId == StateMachine.BACKGROUND_TIMER_ID) {
            stepIndex(input, outputs);
            return;
        }
        long startNanos = meter.start(input);
        rows.begin();
        SystemTables.Timer timer = system.removeTimer(timerId);
        if (timer == null) {
            rows.commit();
            outputs.markFailed(new IllegalStateException("a timer fired that is not pending: timerId=" + timerId));
            return;
        }
        Handler handler = timer.handler();
        Code code = null;
        context.onInput(input);
        try {
            run(
                    handler.name(),
                    input.isReplay(),
                    attempt -> call(handler, Canonical.parseStored(handler.request(), timer.message())),
                    () -> {
                        restart();
                        system.removeTimer(timerId);
                    });
            effects.requireRoomFor(0);
        } catch (Aborted aborted) {
            abort(input, handler.name(), aborted, outputs);
            meter.onInput(startNanos, input, handler.name(), null);
            return;
        } catch (Rejection rejection) {
            undo();
            code = rejection.code();
            if (indexes.hasThrown(rejection)) { // a timer has no caller who would retry
                effects.schedule(timerId, input.timestampNanos() + INDEX_RETRY_NANOS);
            } else {
                system.removeTimer(timerId);
                if (!input.isReplay()) {
                    failures.logRejectedTimer(handler.name(), input.sequence(), rejection);
                }
            }
        } catch (Throwable thrown) {
            fail(thrown, outputs);
            code = Code.INTERNAL;
            system.removeTimer(timerId);
        }
        rows.commit();
        effects.publish(outputs);
        meter.onInput(startNanos, input, handler.name(), code);
    }

    void failInput(InputContext input, ByteBuffer bytes, Outputs outputs) {
        rows.requireUsable();
        String method = methodOf(bytes);
        outputs.markFailed(causeOfFailure(input, method));
        outputs.reply(failures.failedInput(method, input.sequence()));
        meter.onFailed(input, method);
    }

    void failTimer(InputContext input, long timerId, Outputs outputs) {
        rows.begin();
        SystemTables.Timer timer = system.removeTimer(timerId);
        rows.commit();
        String method = timer == null ? "" : timer.handler().name();
        outputs.markFailed(causeOfFailure(input, method));
        meter.onFailed(input, method);
    }

    byte[] query(String caller, ByteBuffer bytes, BiConsumer<String, Throwable> onFailure) {
        context.onQuery(caller);
        rows.requireUsable();
        long startNanos = meter.start();
        String method = "";
        Code code = null;
        try {
            Envelope envelope = Envelope.decode(bytes);
            Handler handler = definition.handlers().rpc(envelope.name());
            if (handler == null) {
                code = Code.UNIMPLEMENTED;
                return failures.unknownMethod(envelope.name());
            }
            method = handler.name();
            if (!handler.isQuery()) {
                throw new Rejection(
                        Code.INVALID_ARGUMENT,
                        "the method is a command, not a query: method=" + method + "; submit it as an input");
            }
            return answer(handler, envelope.body(), false, () -> {});
        } catch (OverBudget e) {
            startNanos = CallMeter.UNMEASURED; // its run on a frozen view is the one that counts
            throw e;
        } catch (Rejection rejection) {
            code = rejection.code();
            rows.requireUsable();
            return failures.rejected(method, rejection);
        } catch (Throwable thrown) {
            code = Code.INTERNAL;
            throwIfBroken(thrown);
            onFailure.accept(method, thrown);
            return failures.failedQuery(method);
        } finally {
            meter.onQuery(startNanos, caller, method, code);
        }
    }

    /** Runs the migration method, if there is one, and returns the catalog after it. Its writes cannot be undone. */
    byte[] migrate(int fromVersion, byte[] catalog) throws IOException {
        MethodHandle migration = definition.handlers().migration();
        if (migration == null && indexes.isEmpty()) {
            return catalog;
        }
        Migrator migrator =
                migration == null ? null : new Migrator(definition.schema(), catalog, rows, system, indexes.tables);
        long rowCount =
                rows.rowCounts().values().stream().mapToLong(Long::longValue).sum();
        try {
            definition.migrations().run(new MigrationGuard.Source(fromVersion, rows.digest(), rowCount), attempt -> {
                rows.attempt = attempt; // stays after a failure, and keeps a thread that was left behind from the store
                indexes.onActivated(fromVersion);
                if (migration != null && migrator != null) {
                    access.enter(Access.Phase.MIGRATION);
                    try (migrator) {
                        migrator.open();
                        migration.invoke(service, fromVersion, migrator);
                    } finally {
                        access.leave();
                    }
                }
                return true;
            });
        } catch (Throwable thrown) {
            throwIfBroken(thrown);
            // A node recognizes the first wording, and tries again if the log says that the migration has succeeded.
            String what = thrown instanceof Aborted ? "the migration exceeded a limit" : "the migration failed";
            throw new IOException(what + ": fromVersion=" + fromVersion + ", cause=" + thrown, thrown);
        }
        rows.attempt = null;
        rows.requireUsable();
        return migrator == null ? catalog : migrator.catalog();
    }

    private void stepIndex(InputContext input, Outputs outputs) {
        List<Indexes.Step> steps = indexes.steps();
        if (steps.isEmpty()) {
            return;
        }
        // A long fill must not hold up another index's check.
        Indexes.Step step = steps.get((int) (input.sequence() % steps.size()));
        rows.begin();
        try {
            run(
                    step.index(),
                    input.isReplay(),
                    attempt -> {
                        step.work().run();
                        return true;
                    },
                    this::undo);
        } catch (Aborted aborted) {
            abort(input, step.index(), aborted, outputs);
            return;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable thrown) {
            throw new IllegalStateException("a step of an index failed: index=" + step.index(), thrown);
        }
        rows.commit();
    }

    private byte[] answer(Handler handler, byte[] request, boolean isReplay, Runnable undo) throws Throwable {
        return Objects.requireNonNull(run(
                handler.name(),
                isReplay,
                attempt -> respond(handler, call(handler, Canonical.parseRequest(handler.request(), request))),
                undo));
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

    private <T> @Nullable T run(String method, boolean isReplay, Attempt.Body<T> body, Runnable undo) throws Throwable {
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

    private void abort(InputContext input, String method, Aborted cause, Outputs outputs) {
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
    private void throwIfBroken(Throwable thrown) {
        if (rows.isBroken() && thrown.getCause() instanceof IOError error) {
            throw error;
        }
        rows.requireUsable();
    }

    private Throwable causeOfFailure(InputContext input, String method) {
        Abort last = lastAbort;
        if (last != null && last.sequence() == input.sequence() && last.method().equals(method)) {
            return last.cause();
        }
        return new IllegalStateException("the group failed the call, because it exceeded a limit: method=" + method
                + "; see the log of the node that executed it");
    }

    private String methodOf(ByteBuffer input) {
        try {
            Handler handler = definition.handlers().rpc(Envelope.decode(input).name());
            return handler == null ? "" : handler.name();
        } catch (Rejection malformed) {
            return "";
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
