package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.guard.Aborted;
import io.dsfm.service.guard.CallGuard;
import io.dsfm.service.guard.MigrationGuard;
import io.dsfm.service.guard.OverBudget;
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
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One service object on one set of rows. Calls its handlers, each input as a transaction. The inputs from other groups
 * go to {@link CallInputs}.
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

    private static final long TIMER_RETRY_NANOS = 1_000_000_000L;

    final Indexes indexes;
    final Rows rows;
    final SystemTables system;
    final Founding founding;
    final PairTable pairs;
    final Failures failures;
    final Object service;
    private final Definition definition;
    private final Invoker invoker;
    private final CallInputs calls;
    private final Access access;
    private final Effects effects;
    private final CallContext context;
    private final CallMeter meter;

    Dispatcher(Definition definition, Rows rows, CallGuard guard, CallMeter meter) {
        this.definition = definition;
        this.rows = rows;
        this.meter = meter;
        this.invoker = new Invoker(definition, rows, guard);
        this.calls = new CallInputs(definition, invoker, meter);
        this.indexes = invoker.indexes;
        this.system = invoker.system;
        this.founding = invoker.founding;
        this.pairs = invoker.pairs;
        this.failures = invoker.failures;
        this.service = invoker.service;
        this.access = invoker.access;
        this.effects = invoker.effects;
        this.context = invoker.context;
    }

    void execute(InputContext input, ByteBuffer bytes, Outputs outputs) {
        Envelope decoded = tryDecode(bytes);
        if (decoded != null && CallInputs.isInput(decoded.name())) {
            calls.execute(input, decoded, false, outputs);
            return;
        }
        long startNanos = meter.start(input);
        context.onInput(input);
        rows.begin();
        String method = "";
        Code code = null;
        byte[] reply;
        try {
            Envelope envelope = decoded != null ? decoded : Envelope.decode(bytes); // which rejects it
            Handler handler = definition.handlers().rpc(envelope.name());
            if (handler == null) {
                code = Code.UNIMPLEMENTED;
                reply = failures.unknownMethod(envelope.name());
            } else {
                method = handler.name();
                reply = answer(handler, envelope.body(), input.isReplay(), invoker::restart);
            }
        } catch (Aborted aborted) {
            invoker.abort(input, method, aborted, outputs);
            meter.onInput(startNanos, input, method, null);
            return;
        } catch (Rejection rejection) {
            invoker.undo();
            code = rejection.code();
            reply = failures.rejected(method, rejection);
        } catch (Throwable thrown) {
            invoker.fail(thrown, outputs);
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
            invoker.run(
                    handler.name(),
                    input.isReplay(),
                    attempt -> invoker.call(handler, Canonical.parseStored(handler.request(), timer.message())),
                    () -> {
                        invoker.restart();
                        system.removeTimer(timerId);
                    });
            effects.requireRoomFor(0);
        } catch (Aborted aborted) {
            invoker.abort(input, handler.name(), aborted, outputs);
            meter.onInput(startNanos, input, handler.name(), null);
            return;
        } catch (Rejection rejection) {
            invoker.undo();
            code = rejection.code();
            // A timer has no caller who would retry.
            if (indexes.hasThrown(rejection) || invoker.outbox.hasThrown(rejection)) {
                effects.schedule(timerId, input.timestampNanos() + TIMER_RETRY_NANOS);
            } else {
                system.removeTimer(timerId);
                if (!input.isReplay()) {
                    failures.logRejectedTimer(handler.name(), input.sequence(), rejection);
                }
            }
        } catch (Throwable thrown) {
            invoker.fail(thrown, outputs);
            code = Code.INTERNAL;
            system.removeTimer(timerId);
        }
        rows.commit();
        effects.publish(outputs);
        meter.onInput(startNanos, input, handler.name(), code);
    }

    void failInput(InputContext input, ByteBuffer bytes, Outputs outputs) {
        rows.requireUsable();
        Envelope decoded = tryDecode(bytes);
        if (decoded != null && CallInputs.isInput(decoded.name())) {
            calls.execute(input, decoded, true, outputs);
            return;
        }
        Handler handler = decoded == null ? null : definition.handlers().rpc(decoded.name());
        String method = handler == null ? "" : handler.name();
        outputs.markFailed(invoker.causeOfFailure(input, method));
        outputs.reply(failures.failedInput(method, input.sequence()));
        meter.onFailed(input, method);
    }

    void failTimer(InputContext input, long timerId, Outputs outputs) {
        rows.begin();
        SystemTables.Timer timer = system.removeTimer(timerId);
        rows.commit();
        String method = timer == null ? "" : timer.handler().name();
        outputs.markFailed(invoker.causeOfFailure(input, method));
        meter.onFailed(input, method);
    }

    byte[] query(String caller, ByteBuffer bytes, BiConsumer<String, Throwable> onFailure) {
        context.onQuery(caller);
        rows.requireUsable();
        Envelope decoded = tryDecode(bytes);
        if (decoded != null && CallInputs.isQuery(decoded.name())) {
            return calls.query(decoded);
        }
        long startNanos = meter.start();
        String method = "";
        Code code = null;
        try {
            Envelope envelope = decoded != null ? decoded : Envelope.decode(bytes); // which rejects it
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
            invoker.throwIfBroken(thrown);
            onFailure.accept(method, thrown);
            return failures.failedQuery(method);
        } finally {
            meter.onQuery(startNanos, caller, method, code);
        }
    }

    /** Runs the migration method, if there is one, and returns the catalog after it. Its writes cannot be undone. */
    byte[] migrate(int fromVersion, byte[] catalog) throws IOException {
        founding.rememberKeys();
        MethodHandle migration = definition.handlers().migration();
        if (migration == null && indexes.isEmpty()) {
            return catalog;
        }
        Migrator migrator =
                migration == null ? null : new Migrator(definition.schema(), catalog, rows, founding, indexes.tables);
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
            invoker.throwIfBroken(thrown);
            // Nodes up to version 1.1 repeat a migration only if they find the first wording.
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
            invoker.run(
                    step.index(),
                    input.isReplay(),
                    attempt -> {
                        step.work().run();
                        return true;
                    },
                    invoker::undo);
        } catch (Aborted aborted) {
            invoker.abort(input, step.index(), aborted, outputs);
            return;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable thrown) {
            throw new IllegalStateException("a step of an index failed: index=" + step.index(), thrown);
        }
        rows.commit();
    }

    private byte[] answer(Handler handler, byte[] request, boolean isReplay, Runnable undo) throws Throwable {
        byte[] reply = Objects.requireNonNull(invoker.run(
                handler.name(),
                isReplay,
                attempt -> Reply.ok(handler.name(), invoker.respond(handler, request))
                        .encode(),
                undo));
        effects.requireRoomFor(reply.length);
        return reply;
    }

    /** Returns null if the bytes are malformed. */
    private static @Nullable Envelope tryDecode(ByteBuffer bytes) {
        try {
            return Envelope.decode(bytes);
        } catch (Rejection malformed) {
            return null;
        }
    }
}
