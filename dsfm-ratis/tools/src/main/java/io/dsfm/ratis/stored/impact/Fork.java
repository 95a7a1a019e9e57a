package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.version.StateTransfer;
import io.dsfm.ratis.core.base.machine.CopiedContext;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.SideExecutor;
import io.dsfm.ratis.core.base.replica.TimerTable;
import io.dsfm.ratis.core.base.replica.TimerTable.Timer;
import io.dsfm.ratis.stored.impact.FixedMachine.Call;
import io.dsfm.ratis.stored.impact.ImpactListener.IdNotes;
import io.dsfm.ratis.stored.impact.ImpactListener.Origin;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.replay.ReplayException;
import io.dsfm.ratis.stored.replay.ReplayException.Kind;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.ratis.stored.tables.LiveRows;
import io.dsfm.ratis.stored.tables.RowKey;
import io.dsfm.ratis.stored.tables.StoreTap.Recording;
import io.dsfm.ratis.stored.tables.TakenIds;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference.Given;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a replay's state machine on another build. It executes the same inputs with their original sequences and
 * times, and so with the original random numbers. A service also gets the original ids and timer ids. The fork has its own
 * timers, since the build may set others. A {@link SideExecutor} keeps and executes them, and this class only decides which of
 * them corresponds to a timer of the group.
 *
 * <p>Threading: the replay's thread.
 */
final class Fork implements AutoCloseable {
    /** Time must pass between timers, or one that schedules itself without a delay would fire forever. */
    private static final long TIMER_NANOS = 10_000;

    /**
     * An input whose outputs differ, or that changes rows differently on the same state.
     *
     * @param isOnlyFixed whether it is a timer that the group did not fire at this point
     * @param directRows how many rows the builds change differently on the same state
     */
    record Finding(
            ReplayedInput input,
            boolean isOnlyFixed,
            Given actual,
            Given fixed,
            Origin origin,
            int directRows,
            IdNotes ids) {}

    private record Executed(Execution execution, IdNotes ids) {
        static final Executed NONE = new Executed(Execution.NONE, IdNotes.NONE);
    }

    private final SideExecutor executor = new SideExecutor(ReplayEngine.OUTPUT_BYTES_MAX);
    private final TimerTable timers = executor.timers();
    private final Causes causes = new Causes();
    private final UnusedIds unusedIds = new UnusedIds();
    private final Consumer<String> warnings;
    private final Consumer<Finding> findings;
    private final Consumer<IdNotes> idNotes;
    private final Supplier<OriginalIds> secondReplay;
    private @Nullable OriginalIds originalIds;
    private @Nullable FixedMachine fixed;
    private StateMachineProvider build;
    private Replica actual;
    private int declaredOutputBytes;
    private LiveRows actualRows;
    private LiveRows rows;
    private int version;
    /** The index of the entry at which the fork started. */
    private long startIndex;
    /** The time of the fork's last call. */
    private long nowNanos;

    private long lastExtraId = IdPlan.EXTRA_IDS_AFTER;
    /** Whether the last migration may have left background steps that the log has no inputs for. */
    private boolean mayHaveWork;

    /**
     * Creates a fork.
     *
     * @param warnings receives a line for each call that a limit fails
     * @param idNotes receives the notes on every call and migration of a service, even if it is no finding
     * @param secondReplay asked at most once, if a service's timer or migration needs ids that the replay does not have
     */
    Fork(
            Consumer<String> warnings,
            Consumer<Finding> findings,
            Consumer<IdNotes> idNotes,
            Supplier<OriginalIds> secondReplay) {
        this.warnings = warnings;
        this.findings = findings;
        this.idNotes = idNotes;
        this.secondReplay = secondReplay;
    }

    /**
     * Starts while the replica is about to execute a migration or an input, such as a timer that it has already removed.
     *
     * @param replicaRows needed before the first {@link #advance}, since an outcome without a call may follow a migration
     */
    void start(Replica replica, Timer next, LiveRows replicaRows) {
        actual = replica;
        actualRows = replicaRows;
        version = actual.version();
        startIndex = actual.lastIndex();
        executor.copyTimers(actual);
        if (!next.equals(TimerTable.NONE)) {
            timers.schedule(next.timerId(), next.deadlineNanos());
        }
    }

    /** Continues with a build, which migrates the state if it has another version. Returns whether that is a change. */
    boolean use(StateMachineProvider next, int nextVersion) {
        if (next.equals(build) && nextVersion == version) {
            return false;
        }
        try (FixedMachine before = fixed) {
            fixed = null;
            StateMachine source = before == null ? actual.machine() : before.machine;
            Builds.requireContinues(next, version, nextVersion);
            List<TakenIds> taken = load(source, next, nextVersion, TakenIds.NEITHER);
            if (!taken.equals(TakenIds.NEITHER)) { // only now is it known that the migration needs the original ids
                fixed.close();
                List<TakenIds> original = originalIds().takeMigration(startIndex, version, nextVersion);
                taken = load(source, next, nextVersion, original);
                int originalCount = original.get(0).kept();
                boolean hasOtherCount =
                        originalCount > 0 && originalCount != taken.get(0).kept();
                // A migration may write every row, so its effects are not recorded, and its ids stay in their order.
                idNotes.accept(new IdNotes(hasOtherCount, hasOtherCount, hasExtraIds(taken)));
            }
            onIdsTaken(taken);
        } catch (IOException e) {
            String what = "version " + nextVersion + " rejects the state at sequence " + actual.sequence();
            throw new ReplayException(Kind.NOT_FOUND, what + ": " + e.getMessage(), e);
        }
        build = next;
        version = nextVersion;
        rows = LiveRows.of(null, fixed.machine, build);
        mayHaveWork = true;
        return true;
    }

    /** Copies a state into a new machine, and returns the ids that its migration took. */
    private List<TakenIds> load(StateMachine source, StateMachineProvider next, int nextVersion, List<TakenIds> ids)
            throws IOException {
        fixed = new FixedMachine(next, nextVersion, executor);
        declaredOutputBytes = next.outputBytes(nextVersion);
        if (version == nextVersion || !LiveRows.isService(fixed.machine)) {
            StateTransfer.run(source, version, next, fixed.machine, nextVersion);
            return TakenIds.NEITHER;
        }
        // A service migrates after the copy, because only then can its ids be chosen.
        StateTransfer.run(source, nextVersion, next, fixed.machine, nextVersion);
        LiveRows copied = LiveRows.of(null, fixed.machine, next);
        return copied.migrate(version, IdPlan.of(ids, copied.tap().sequences()).choices(lastExtraId));
    }

    /**
     * Reaches the replica's time, firing the due timers that the group lacks because they precede its next one.
     *
     * @param replicaRows the replica's current rows
     */
    void advance(Timer next, LiveRows replicaRows) {
        actualRows = replicaRows;
        actual.announceEra(fixed.machine);
        if (mayHaveWork && !actual.machine().hasBackgroundWork()) { // the log has no more steps
            while (fixed.machine.hasBackgroundWork()) {
                execute(call(ReplayedInput.timer(StateMachine.BACKGROUND_TIMER_ID), Execution.NONE));
            }
            mayHaveWork = false;
        }
        while (timers.first().deadlineNanos() < next.deadlineNanos()) {
            long dueNanos = Math.max(timers.first().deadlineNanos(), nowNanos + TIMER_NANOS);
            if (dueNanos > actual.timestampNanos()) {
                return;
            }
            fireOwnTimer(timers.pollDue(dueNanos).timerId(), dueNanos);
        }
    }

    private void fireOwnTimer(long id, long dueNanos) {
        boolean isOriginal = rows.isService() && id <= IdPlan.EXTRA_IDS_AFTER;
        List<TakenIds> ids = isOriginal ? originalIds().ofTimer(id) : TakenIds.NEITHER;
        Call call =
                call(ReplayedInput.timer(id), new Execution(null, Output.NO_CALLS, Map.of(), Map.of(), ids), dueNanos);
        compare(call, Recording.EMPTY, execute(call), true);
    }

    /** Watches the input that the replica is about to execute. It follows {@link #advance}. */
    void beforeInput() {
        if (actualRows.isService()) {
            actualRows.tap().start();
        }
    }

    /**
     * Executes what the replica has just executed.
     *
     * @param next the replica's earliest timer before this input
     */
    void mirror(ReplayedInput input, Outcome outcome, Timer next) {
        Recording recording = actualRows.isService() ? actualRows.tap().stop() : Recording.EMPTY;
        executor.limitOutput(actual.outputLimit().declaring(declaredOutputBytes));
        ReplayedInput own = counterpart(input, next);
        if (!outcome.isNewResult()) {
            return;
        }
        Execution original =
                Execution.of(outcome.response().output(), actual.lastSentCalls(), recording, actualRows::isCompared);
        Call call = call(input, original);
        Executed executed = own == null ? Executed.NONE : execute(call(own, original));
        compare(call, recording, executed, false);
    }

    /** Returns the fork's form of an input, or null if it has none. A timer is no longer pending afterwards. */
    private @Nullable ReplayedInput counterpart(ReplayedInput input, Timer next) {
        if (!input.isTimer()) {
            return input;
        }
        boolean isBackgroundStep = input.number() != next.timerId();
        if (isBackgroundStep) {
            return fixed.machine.hasBackgroundWork() ? input : null;
        }
        if (!rows.isService()) { // it numbers its timers itself, so one extra timer may shift all ids
            Timer own = timers.pollDue(next.deadlineNanos());
            return own == null ? null : ReplayedInput.timer(own.timerId());
        }
        Timer own = timers.find(input.number());
        if (own == null || own.deadlineNanos() > actual.timestampNanos()) {
            return null;
        }
        timers.cancel(own.timerId());
        return input;
    }

    private Call call(ReplayedInput input, Execution original) {
        return call(input, original, actual.timestampNanos());
    }

    private Call call(ReplayedInput input, Execution original, long timestampNanos) {
        var context = new CopiedContext(
                actual.lastIndex(), actual.sequence(), timestampNanos, input.clientId(), input.caller(), true, version);
        return new Call(context, input, original, lastExtraId);
    }

    private Executed execute(Call call) {
        nowNanos = call.context().timestampNanos();
        rows.beforeTimer();
        Executed executed = rows.isService() ? executeService(call) : new Executed(fixed.execute(call), IdNotes.NONE);
        fixed.exceededLimit()
                .ifPresent(limit -> warnings.accept("warning: a limit failed the call with sequence "
                        + actual.sequence() + " in the fixed build: " + limit));
        return executed;
    }

    private Executed executeService(Call call) {
        IdMatcher.Match match = fixed.execute(call, rows.tap(), rows, unusedIds);
        Execution own = match.execution();
        unusedIds.onCall(call.original(), match);
        onIdsTaken(own.ids());
        var notes = new IdNotes(own.hasOtherIdCount(call.original()), match.isUncertain(), hasExtraIds(own.ids()));
        idNotes.accept(notes);
        return new Executed(own, notes);
    }

    private static boolean hasExtraIds(List<TakenIds> taken) {
        return taken.stream().anyMatch(IdPlan::hasExtraIds);
    }

    private void onIdsTaken(List<TakenIds> taken) {
        taken.forEach(ids -> lastExtraId = Math.max(lastExtraId, ids.highest()));
    }

    private OriginalIds originalIds() {
        if (originalIds == null) {
            originalIds = secondReplay.get();
        }
        return originalIds;
    }

    private void compare(Call call, Recording recording, Executed executed, boolean isOnlyFixed) {
        Execution own = executed.execution;
        Execution original = call.original();
        boolean isSameOutput = own.hasOutputOf(original);
        if (!rows.isService() || !actualRows.isService()) {
            if (!isSameOutput) {
                findings.accept(new Finding(
                        call.input(), isOnlyFixed, original.parts(), own.parts(), Origin.UNKNOWN, 0, IdNotes.NONE));
            }
            return;
        }
        boolean isDirect = false;
        Set<RowKey> directRows = Set.of();
        boolean isSameExecution = isSameOutput && own.rowsUnlike(original).isEmpty();
        // A timer that only the fork has cannot be tried on the group's state, and counts as a consequence.
        if (!isOnlyFixed && !isSameExecution) {
            Execution probed = causes.onSameState(call, build, actualRows, recording.changes(), rows);
            Execution onSameState = probed == null ? own : probed;
            directRows = onSameState.rowsUnlike(original);
            isDirect = !directRows.isEmpty() || !onSameState.hasOutputOf(original);
        }
        causes.onInput(
                actual.sequence(), new Causes.Side(original, actualRows), new Causes.Side(own, rows), directRows);
        if (isDirect || !isSameOutput) {
            findings.accept(new Finding(
                    call.input(),
                    isOnlyFixed,
                    original.parts(),
                    own.parts(),
                    Origin.of(isDirect),
                    directRows.size(),
                    executed.ids));
        }
    }

    /** Whether {@link #use} has given the fork a build. */
    boolean isRunning() {
        return build != null;
    }

    StateMachineProvider build() {
        return build;
    }

    LiveRows rows() {
        return rows;
    }

    Causes causes() {
        return causes;
    }

    @Override
    public void close() {
        causes.close();
        if (fixed != null) {
            fixed.close();
        }
    }
}
