package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.Threads;
import io.dsfm.ratis.faults.random.Bug.Symptom;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Puts an instance's {@link Bugs} into any method of a correct state machine, or of its frozen views.
 *
 * <p>Threading: as for the machine.
 */
final class FaultyMachine {

    private static final Duration STALLED_CALL = Settings.STALL.multipliedBy(5).dividedBy(2);
    private static final Duration SLOW_CALL = Duration.ofMillis(7);
    private static final Duration SLOW_LOADING = Duration.ofMillis(700);

    private final Plan plan;
    private final Bugs.OfInstance bugs;

    /** Has no stack trace, which would only clutter the log. */
    static final class PlantedException extends RuntimeException {
        PlantedException() {
            super("a planted bug", null, false, false);
        }
    }

    private FaultyMachine(Plan plan, Bugs.OfInstance bugs) {
        this.plan = plan;
        this.bugs = bugs;
    }

    static Object create(StateMachineProvider correct, Plan plan, Bugs.OfInstance bugs) {
        FaultyMachine faulty = new FaultyMachine(plan, bugs);
        bugs.strike("create", 0).forEach(faulty::obstruct);
        faulty.delayLoading();
        StateMachine machine = correct.create();
        Set<Class<?>> types = new LinkedHashSet<>(List.of(machine.getClass().getInterfaces()));
        types.add(AutoCloseable.class);
        if (!plan.has(Trait.SERVICE)) {
            types.removeIf(type -> (type == Freezable.class && !plan.has(Trait.FREEZABLE))
                    || (type == Revertible.class && !plan.has(Trait.REVERTIBLE)));
        }
        return faulty.wrap(List.copyOf(types), machine);
    }

    private Object wrap(List<Class<?>> types, Object target) {
        return Proxies.of(types, (method, arguments) -> call(target, method, arguments));
    }

    private @Nullable Object call(Object target, Method method, Object[] arguments) throws Exception {
        String name = method.getName().equals("tryQuery") ? "query" : method.getName();
        if (name.equals(Bug.EXECUTE)) {
            arguments[1] = alter((ByteBuffer) arguments[1]);
            return method.invoke(target, arguments);
        }
        if (name.equals("digest") && plan.has(Trait.SLOW_DIGEST)) {
            Threads.pause(SLOW_CALL);
        }
        if (name.equals("restoreSnapshot")) {
            delayLoading();
        }
        if (name.equals("restoreSnapshot") || name.equals("writeSnapshot")) {
            work(bugs.snapshotTime());
        }
        boolean isNodesOwnQuery = name.equals("query") && Call.in((ByteBuffer) arguments[arguments.length - 1]) == null;
        List<Bug> striking = isNodesOwnQuery ? List.of() : bugs.strike(name, 0);
        striking.forEach(this::obstruct);
        if (striking.stream().anyMatch(bug -> bug.symptom() == Symptom.WRONG)) {
            return callWrongly(name, target, method, arguments);
        }
        Object result = method.getDeclaringClass().isInstance(target) ? method.invoke(target, arguments) : null;
        return name.equals("freeze") ? wrap(List.of(Freezable.View.class), result) : result;
    }

    private void work(Duration time) {
        if (!time.isZero()) {
            Threads.await(time, bugs.end);
        }
    }

    private void delayLoading() {
        if (bugs.isOnSlowMachine()) {
            Threads.await(SLOW_LOADING, bugs.end);
        }
    }

    private void obstruct(Bug bug) {
        switch (bug.symptom()) {
            case THROWING -> throw new PlantedException();
            case HANGING -> bugs.end.join();
            case SLOW -> Threads.await(bug.recurs() ? SLOW_CALL : STALLED_CALL, bugs.end);
            case WRONG, CORRUPTING -> {}
        }
    }

    private ByteBuffer alter(ByteBuffer input) {
        Call call = Call.in(input);
        if (call == null) {
            return input;
        }
        work(bugs.onExecuting(call));
        ByteBuffer altered = input;
        for (Bug bug : bugs.strike(Bug.EXECUTE, call.mark())) {
            switch (bug.symptom()) {
                case WRONG -> altered = new Call(call.number(), call.flags(), 0, bugs.error(), 0).replacingIn(input);
                case CORRUPTING ->
                    altered = new Call(call.number(), call.flags(), 0, 0, bugs.error()).replacingIn(input);
                case THROWING -> altered = new Call(call.number(), Call.THROWS, 0, 0, 0).replacingIn(input);
                case HANGING -> hangWithoutResult();
                case SLOW -> obstruct(bug);
            }
        }
        return altered;
    }

    /** If the call returned when its node begins to stop, the group could still release its result, and then no longer skip it. */
    private void hangWithoutResult() {
        bugs.end.join();
        throw new PlantedException();
    }

    private @Nullable Object callWrongly(String name, Object target, Method method, Object[] arguments)
            throws Exception {
        int last = arguments.length - 1;
        switch (name) {
            case "digest" -> {
                return (long) method.invoke(target) + bugs.error();
            }
            case "hasBackgroundWork" -> {
                return true;
            }
            case "mark", "revertTo", "takeOver" -> {
                return null;
            }
            case "writeSnapshot" -> {
                ByteArrayOutputStream correct = new ByteArrayOutputStream();
                method.invoke(target, correct);
                ((OutputStream) arguments[0]).write(damage(correct.toByteArray()));
                return null;
            }
            case "restoreSnapshot" ->
                arguments[last] = new ByteArrayInputStream(damage(((InputStream) arguments[last]).readAllBytes()));
            case "onTimer" -> ((Outputs) arguments[last]).event(Results.WRONG_EVENT, new byte[bugs.error()]);
            case "query" ->
                arguments[last] = new Call(0, 0, 0, bugs.error(), 0).replacingIn((ByteBuffer) arguments[last]);
            default -> throw new AssertionError("no result can be wrong: method=" + name);
        }
        return method.invoke(target, arguments);
    }

    private byte[] damage(byte[] snapshot) {
        snapshot[snapshot.length - 1] += (byte) bugs.error();
        return snapshot;
    }
}
